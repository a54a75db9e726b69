package io.ringleader.lab.script;

import io.ringleader.config.Nearest;
import io.ringleader.lab.script.ScriptWords.ScriptError;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Carries out the commands of the scripts. {@code N}, {@code M}, {@code A} and {@code B} are ids of nodes.
 *
 * <pre>
 * nodes COUNT [OPTION...]   creates a cluster, but starts no node. The options are:
 *     entry-per-append      each AppendEntries has at most one entry
 *     window COUNT          the same, and at most so many AppendEntries are sent without an acknowledgement
 *     chunk BYTES           size of the chunks of a snapshot
 *     retain BYTES          how much of the log a node keeps before its snapshot
 * disk-of N term T [vote V] [snapshot TERMS...] [log TERMS...]
 *                           writes this to the disk of N before N starts. TERMS are the terms of the entries
 * start N...                starts nodes
 * crash N                   N stops, and loses what is not durable
 * restart N                 starts N after a crash
 * destroy N                 N and its disk are lost for good
 * create N...               starts a new replica on each of these new nodes. No configuration names it yet
 * change N to M...          asks the leader N to make these nodes the voters (§6)
 * report N to M             gives M the report of the replica of N
 * timeout N                 moves the clock to the election timeout of N. Only N notices it
 * heartbeat N               moves the clock to the next heartbeat of N. Only N notices it
 * tick [N...]               N notices the time. Without N, all running nodes do
 * time MILLIS               moves the clock. No node notices it
 * pass MILLIS               moves the clock. All nodes notice it, and all messages arrive
 * deliver [A B [TYPE [I]]]  delivers the messages in flight: all, or those from A to B, or those of a type, or the I-th
 *                           of these, in the order in which they were sent. 0 stands for any node
 * drop [A B [TYPE [I]]]     loses these messages
 * duplicate [A B [TYPE [I]]]
 *                           sends these messages a second time
 * stabilize                 delivers messages until nothing is in flight
 * propose N TEXT            proposes a command to N
 * client TEXT               proposes a command to each node that believes it leads, delivers all messages, and shows
 *                           whether the client gets an answer
 * read N                    asks N for a read
 * transfer N M              asks the leader N to transfer its leadership to M
 * snapshot N                N takes a snapshot
 * reconnect A B             replaces the connection between A and B. Messages in flight are lost
 * disk N manual             from now on, the writes of N wait
 * disk N COUNT              so many waiting writes reach the disk; with "all" instead of COUNT, all of them
 * disk N auto               all waiting writes reach the disk, and later writes do not wait
 * isolate N                 cuts all links of N
 * cut A B [one-way]         cuts the link in both directions, or only from A to B. Messages in flight are lost
 * heal [A B]                repairs the link between A and B, or all links
 * log [N...]                shows the logs of these nodes, or of all running nodes
 * status [N...]             shows the state of these nodes, or of all running nodes
 * progress N                shows what the leader N knows about each voter
 * in-flight                 shows the messages in flight
 * quiet COMMAND             carries out a command, but does not show its trace
 * </pre>
 */
public final class ScriptCommands {
    private static final int MAX_NODES = 9;
    private static final long MAX_MILLIS = 600_000;
    private static final long MAX_TERM = 1_000_000;
    private static final int MAX_TEXT_BYTES = 100;

    private final Trace trace = new Trace();
    /**
     * Each function first reads all words of the line, and returns an action that carries out the command. So a line
     * with a mistake changes nothing, even if the mistake is in its last word.
     */
    private final Map<String, Function<ScriptWords, Runnable>> commands = new TreeMap<>();

    private final Consumer<RaftCluster> onCluster;
    private final Set<Integer> startedBefore = new HashSet<>();
    private RaftCluster cluster;

    public ScriptCommands() {
        this(cluster -> {});
    }

    /** @param onCluster called with the cluster as soon as the command {@code nodes} has created it */
    public ScriptCommands(Consumer<RaftCluster> onCluster) {
        this.onCluster = onCluster;
        commands.put("nodes", this::nodes);
        commands.put("disk-of", this::diskOf);
        commands.put("start", this::start);
        commands.put("restart", this::start);
        commands.put("crash", words -> running(words, id -> cluster.crash(id)));
        commands.put("destroy", this::destroy);
        commands.put("create", this::create);
        commands.put("change", this::change);
        commands.put("report", this::report);
        commands.put("timeout", words -> running(words, id -> cluster.timeout(id)));
        commands.put("heartbeat", words -> running(words, id -> cluster.heartbeat(id)));
        commands.put("tick", words -> each(words, id -> cluster.tick(id)));
        commands.put("time", words -> millis(words, millis -> cluster.advance(millis * Settings.MILLI)));
        commands.put("pass", words -> millis(words, millis -> cluster.pass(millis)));
        commands.put("deliver", words -> messages(words, this::deliver));
        commands.put("drop", words -> messages(words, message -> cluster.network.take(message)));
        commands.put("duplicate", words -> messages(words, message -> cluster.network.send(message)));
        commands.put("stabilize", words -> cluster::settle);
        commands.put("propose", this::propose);
        commands.put("client", this::client);
        commands.put("read", words -> running(words, id -> cluster.read(id)));
        commands.put("transfer", this::transfer);
        commands.put("snapshot", words -> running(words, id -> cluster.snapshot(id)));
        commands.put("reconnect", this::reconnect);
        commands.put("disk", this::disk);
        commands.put("isolate", this::isolate);
        commands.put("cut", this::cut);
        commands.put("heal", this::heal);
        commands.put("log", words -> each(words, this::log));
        commands.put("status", words -> each(words, this::status));
        commands.put("progress", words -> running(words, this::progress));
        commands.put("in-flight", words -> this::inFlight);
        commands.put("quiet", this::quiet);
    }

    /** Runs the commands of one block, and returns their trace. */
    public List<String> run(List<String> lines) {
        for (String line : lines) {
            run(line);
        }
        return trace.take();
    }

    /** @throws ScriptError if the line is not understood or not possible now. Then nothing has changed */
    private void run(String line) {
        ScriptWords words = new ScriptWords(line, cluster);
        Runnable command = understand(words);
        words.end();
        command.run();
    }

    private Runnable understand(ScriptWords words) {
        String name = words.word("the command");
        Function<ScriptWords, Runnable> command = commands.get(name);
        if (command == null) {
            throw new ScriptError(
                    "There is no command \"" + name + "\". "
                            + Nearest.of(name, commands.keySet())
                                    .map(nearest -> "Did you mean \"" + nearest + "\"?")
                                    .orElse(
                                            "Try \"crash 1\", \"propose 1 hello\" or \"pass 1000\". The help lists all commands."));
        }
        if (!name.equals("nodes") && !name.equals("quiet")) {
            words.needCluster();
        }
        return command.apply(words);
    }

    // ---- parameters that several commands have in common

    private static Runnable running(ScriptWords words, IntConsumer command) {
        int id = words.running();
        return () -> command.accept(id);
    }

    /** A command for some running nodes, or for all of them if none is named. */
    private Runnable each(ScriptWords words, IntConsumer command) {
        List<Integer> named = words.allRunning();
        List<Integer> ids =
                named.isEmpty() ? cluster.up().stream().map(node -> node.id).toList() : named;
        return () -> ids.forEach(command::accept);
    }

    private static Runnable millis(ScriptWords words, LongConsumer command) {
        long millis = words.number("the time in milliseconds", 0, MAX_MILLIS);
        return () -> command.accept(millis);
    }

    /**
     * A command for each message that the words {@code [A B [TYPE [I]]]} stand for. The type is the name of a message
     * class, or {@code Refusal} or {@code Success}, which are the two kinds of AppendReply.
     */
    private Runnable messages(ScriptWords words, Consumer<Message> command) {
        boolean all = !words.hasMore();
        int from = all ? 0 : words.nodeOfMessage();
        int to = all ? 0 : words.nodeOfMessage();
        String type = words.hasMore() ? type(words.word("the type")) : "";
        List<Message> chosen = cluster.network.inFlight().stream()
                .filter(message -> (from == 0 || message.from() == from)
                        && (to == 0 || message.to() == to)
                        && isOfType(message, type))
                .toList();
        if (!words.hasMore()) {
            return () -> chosen.forEach(command);
        }
        int position = (int) words.number("the position of the message", 1, Integer.MAX_VALUE);
        if (position > chosen.size()) {
            throw new ScriptError("Only " + chosen.size() + " of these messages are in flight, so there is no message "
                    + position + ".");
        }
        return () -> command.accept(chosen.get(position - 1));
    }

    private static String type(String word) {
        if (!MessageText.TYPES.contains(word) && !word.equals("Refusal") && !word.equals("Success")) {
            throw new ScriptError(
                    "No message is a \"" + word + "\". The types are " + String.join(", ", MessageText.TYPES)
                            + ", and Success and Refusal for the two kinds of AppendReply.");
        }
        return word;
    }

    private static boolean isOfType(Message message, String type) {
        return switch (type) {
            case "" -> true;
            case "Refusal" -> message instanceof AppendReply reply && !reply.success();
            case "Success" -> message instanceof AppendReply reply && reply.success();
            default -> message.getClass().getSimpleName().equals(type);
        };
    }

    // ---- the cluster and its nodes

    private Runnable nodes(ScriptWords words) {
        if (cluster != null) {
            throw new ScriptError(
                    "The cluster has " + cluster.nodes().size() + " nodes already. \"create N\" adds one.");
        }
        int size = (int) words.number("the number of nodes", 1, MAX_NODES);
        Settings settings = new Settings();
        while (words.hasMore()) {
            String option = words.word("the option");
            switch (option) {
                case "entry-per-append" -> settings.maxAppendBytes(1);
                case "window" ->
                    settings.maxAppendBytes(1)
                            .maxInflight((int) words.number("the number of messages", 1, 1_000), 1 << 20);
                case "chunk" -> settings.chunkBytes((int) words.number("the size of a chunk", 1, 1 << 20));
                case "retain" -> settings.retainBytes(words.number("the size of the log", 0, 1 << 20));
                default ->
                    throw new ScriptError("\"nodes\" has no option \"" + option
                            + "\". The options are entry-per-append, window, chunk and retain.");
            }
        }
        return () -> {
            cluster = new RaftCluster(size, settings);
            cluster.watch(trace);
            onCluster.accept(cluster);
        };
    }

    private Runnable diskOf(ScriptWords words) {
        int id = words.stopped();
        if (startedBefore.contains(id)) {
            throw new ScriptError("Node " + id + " has a disk of its own already, because it has run before.");
        }
        words.expect("term");
        long term = words.number("the term", 1, MAX_TERM);
        long vote = words.skip("vote") ? words.node() : HardState.NOBODY;
        List<Long> terms = new ArrayList<>(words.skip("snapshot") ? words.numbers("a term", 1, term) : List.of());
        int snapshot = terms.size();
        if (words.skip("log")) {
            terms.addAll(words.numbers("a term", 1, term));
        }
        if (!terms.equals(terms.stream().sorted().toList())) {
            throw new ScriptError("The terms of a log never fall, and these do: " + terms + ".");
        }
        List<Entry> entries = RaftNode.entries(IntStream.range(0, terms.size())
                .mapToObj(i -> i + 1 + "@" + terms.get(i))
                .collect(Collectors.joining(" ")));
        return () -> cluster.node(id)
                .onDisk(
                        new HardState(term, vote),
                        entries.subList(0, snapshot),
                        entries.subList(snapshot, entries.size()));
    }

    private Runnable start(ScriptWords words) {
        Set<Integer> ids = new LinkedHashSet<>(List.of(words.stopped()));
        while (words.hasMore()) {
            ids.add(words.stopped());
        }
        return () -> ids.forEach(id -> {
            startedBefore.add(id);
            cluster.start(id);
        });
    }

    private Runnable destroy(ScriptWords words) {
        int id = words.node();
        return () -> cluster.destroy(id);
    }

    private Runnable create(ScriptWords words) {
        Set<Integer> ids = new LinkedHashSet<>();
        do {
            int id = (int) words.number("the node", 1, MAX_NODES);
            if (cluster.node(id) != null || cluster.isLost(id)) {
                throw new ScriptError("There is or was a node " + id + ", and a new replica needs a new number.");
            }
            ids.add(id);
        } while (words.hasMore());
        return () -> ids.forEach(id -> {
            startedBefore.add(id);
            cluster.create(id);
        });
    }

    private Runnable change(ScriptWords words) {
        int leader = words.running();
        words.expect("to");
        Set<Integer> voters = new TreeSet<>(List.of(words.node()));
        while (words.hasMore()) {
            voters.add(words.node());
        }
        return () -> {
            if (!cluster.changeVoters(leader, List.copyOf(voters))) {
                trace.add(leader + " cannot change the voters");
            }
        };
    }

    private Runnable report(ScriptWords words) {
        int reported = words.running();
        words.expect("to");
        int id = words.running();
        return () -> cluster.report(id, cluster.node(reported).raft().status());
    }

    // ---- clients

    private Runnable propose(ScriptWords words) {
        int id = words.running();
        String text = command(words);
        return () -> {
            Raft.Proposed proposed = cluster.propose(id, text);
            if (proposed != Raft.Proposed.ACCEPTED) {
                trace.add(id + " does not accept the proposal: " + proposed);
            }
        };
    }

    private static String command(ScriptWords words) {
        String text = words.rest("the command");
        if (RaftNode.payload(text).length > MAX_TEXT_BYTES) {
            throw new ScriptError("A command may have up to " + MAX_TEXT_BYTES + " bytes.");
        }
        return text;
    }

    private Runnable client(ScriptWords words) {
        String text = command(words);
        return () -> {
            Map<Integer, Entry> proposed = new TreeMap<>();
            for (RaftNode leader : cluster.leaders()) {
                if (cluster.propose(leader.id, text) == Raft.Proposed.ACCEPTED) {
                    proposed.put(leader.id, leader.raft().entry(leader.raft().lastIndex()));
                }
            }
            cluster.settle();
            List<RaftNode> answering = cluster.up().stream()
                    .filter(node ->
                            proposed.containsKey(node.id) && node.applied().contains(proposed.get(node.id)))
                    .toList();
            answering.forEach(node -> trace.add(node.id + " answers the client"));
            if (answering.isEmpty()) {
                trace.add("the client gets no answer");
            }
        };
    }

    private Runnable transfer(ScriptWords words) {
        int id = words.running();
        int target = words.node();
        return () -> {
            if (!cluster.transfer(id, target)) {
                trace.add(id + " cannot hand over");
            }
        };
    }

    // ---- disks and links

    private Runnable disk(ScriptWords words) {
        int id = words.running();
        RaftNode node = cluster.node(id);
        if (words.skip("manual")) {
            return () -> node.diskIsAutomatic(false);
        } else if (words.skip("auto")) {
            return () -> {
                node.diskIsAutomatic(true);
                cluster.completeDisk(id, Integer.MAX_VALUE);
            };
        }
        int writes = words.skip("all")
                ? Integer.MAX_VALUE
                : (int) words.number("the number of writes (or all, manual, auto)", 1, 1_000_000);
        return () -> cluster.completeDisk(id, writes);
    }

    private void deliver(Message message) {
        if (cluster.network.inFlight().contains(message)) {
            cluster.deliver(message);
        }
    }

    private Runnable reconnect(ScriptWords words) {
        int a = words.node();
        int b = words.node();
        return () -> cluster.reconnect(a, b);
    }

    private Runnable isolate(ScriptWords words) {
        int id = words.node();
        return () -> cluster.isolate(id);
    }

    private Runnable cut(ScriptWords words) {
        int a = words.node();
        int b = words.node();
        boolean isOneWay = words.skip("one-way");
        return () -> {
            cluster.network.cut(a, b);
            if (!isOneWay) {
                cluster.network.cut(b, a);
            }
        };
    }

    private Runnable heal(ScriptWords words) {
        if (!words.hasMore()) {
            return cluster.network::healAll;
        }
        int a = words.node();
        int b = words.node();
        return () -> {
            cluster.network.heal(a, b);
            cluster.network.heal(b, a);
        };
    }

    // ---- what a script shows

    private void log(int id) {
        LogView log = cluster.node(id).log();
        List<Entry> entries = log.from(0);
        trace.add(id + " log " + (log.base().index() > 0 ? "after " + log.base() + " " : "")
                + MessageText.entries(entries));
    }

    private void status(int id) {
        Raft raft = cluster.node(id).raft();
        trace.add(id + " " + raft.role() + " term " + raft.term() + " vote " + raft.votedFor() + " leader "
                + raft.leader() + " commit " + raft.commitIndex() + " last " + raft.lastIndex() + " applied "
                + cluster.node(id).appliedIndex());
    }

    private void progress(int id) {
        cluster.node(id).raft().describeProgress().forEach(line -> trace.add(id + " knows of " + line));
    }

    private void inFlight() {
        cluster.network.inFlight().forEach(message -> trace.add("  " + MessageText.of(message)));
    }

    private Runnable quiet(ScriptWords words) {
        Runnable command = understand(words);
        return () -> {
            List<String> before = trace.take();
            command.run();
            trace.take();
            before.forEach(trace::add);
        };
    }
}
