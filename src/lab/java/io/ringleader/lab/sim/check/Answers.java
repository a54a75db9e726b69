package io.ringleader.lab.sim.check;

import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Judges every answer that any client gets, whatever its workload. An error is accepted only if the manual allows it and
 * there is an {@link Excuse}, and each answer must come in time. The workloads check the contents of the answers.
 */
public final class Answers {
    private static final String ERROR = "SERVER_ERROR ";
    private static final Pattern UNAVAILABLE = Pattern.compile("(not applied|not read|outcome unknown)[:,].*");
    /** These commands wait for disks or for each other, so the command timeout does not apply. */
    private static final Pattern UNTIMED =
            Pattern.compile("stats (digests|cachedump|sizes)|lru_crawler|backup|watch|$");

    private static final Pattern SILENT = Pattern.compile(" (noreply|q)\r\n");
    static final Pattern TRANSACTION = Pattern.compile("append ringleader:transaction|commit");
    private static final Pattern NEEDS_LOCKS = Pattern.compile("(?m)^(append ringleader:transaction|commit|flush_all)");

    private static final Pattern HOLD = Pattern.compile("backup hold \\d+ (\\d{1,9})\r\n");
    private static final Pattern PARTITION = Pattern.compile("partition (\\d+) (\\(replicas|is behind)");
    private static final Pattern SINGLE_KEY =
            Pattern.compile("(?:set|add|delete|incr|touch|m[gsda]|gets?(?= \\S+\r\n$)) ([\\w:]+)[ \r]");
    /** A trouble is a reason for a lack of memory, or for a very late answer, until this long after its end. */
    private static final long UNREST_MILLIS = 10_000;

    private static final long HEALTHY_WAIT_MAX_MILLIS = 1_000;
    /** In a healthy cluster, each command without an answer may delay the next answer by one commit. */
    static final long COMMIT_MILLIS = 10;

    private static final long SLACK_MILLIS = 300;

    /**
     * What the plan of a run allows.
     *
     * @param keepsUp whether the nodes are fast enough for their clients. Otherwise a full budget or a backlog is an
     *     {@link Excuse}
     * @param syncMillis how long each healthy disk needs for a sync
     * @param mayFill whether the clients can fill the memory
     * @param valueMaxBytes the largest value that a client reads by a get of several keys
     */
    public record Load(boolean keepsUp, long syncMillis, boolean mayFill, long valueMaxBytes) {}

    /**
     * @param silent how many commands without an answer come directly before this command
     * @param work see {@link Backlog#workOf}
     * @param isAlone whether the connection had no other command in flight
     */
    private record Asked(String command, int silent, long work, boolean isAlone, long sentMillis) {}

    private final Scene scene;
    private final SimCluster cluster;
    private final Load load;
    private final List<Integer> partitions;
    private final Predicate<String> isSmall;
    private final IntConsumer onCommand;
    private final Refusals refusals;
    private final Excuses excuses;
    private final Coverage verdicts = new Coverage();
    private long acknowledged;
    private long longestWaitNanos;
    /**
     * @param isSmall whether the run has drawn a small value for the size with this name
     * @param onCommand learns the node to which a client has just sent a command
     */
    public Answers(Scene scene, Load load, Predicate<String> isSmall, IntConsumer onCommand) {
        this.isSmall = isSmall;
        this.scene = scene;
        this.cluster = scene.cluster();
        this.load = load;
        this.onCommand = onCommand;
        partitions = IntStream.range(0, cluster.config().partitions()).boxed().toList();
        refusals = new Refusals(cluster);
        excuses = new Excuses(scene, load);
    }

    /** Returns the number of commands that were answered without an error. */
    public long acknowledged() {
        return acknowledged;
    }

    /** From now on, the troubles that last are no reason for errors at these nodes. */
    public void promise(Set<Integer> nodes) {
        excuses.promise(nodes);
    }

    /** Called when a leader evicts items. */
    public void onEviction() {
        refusals.onEviction();
    }

    /** Adds how many answers and errors had each {@link Excuse}. */
    public void count(Coverage coverage) {
        coverage.add(verdicts);
    }

    /** Returns the judge of one connection to the node. */
    public TextClient.Listener at(int node) {
        return new Judge(node);
    }

    /** A node answers a larger get in parts. */
    private long wholeGetBytes() {
        Limits limits = cluster.config().limits();
        return Math.min(
                limits.connectionOutputMaxBytes() / 4,
                limits.budgets().answers().reserveBytes() / 2);
    }

    /** With read leases, a new leader waits for failed voters, and commands may not wait this long for a lock. */
    private boolean mayAwaitHolder() {
        longestWaitNanos = cluster.nodes().stream()
                .filter(cluster::isUp)
                .mapToLong(node -> cluster.node(node).settings().leases().leadersWaitNanos())
                .reduce(longestWaitNanos, Math::max);
        return !scene.harm().isEmpty() && 2 * longestWaitNanos / 1_000_000 > cluster.options().commandTimeoutMillis / 2;
    }

    private final class Judge implements TextClient.Listener {
        private final int node;
        private final ArrayDeque<Asked> waiting = new ArrayDeque<>();
        private int silent;
        private boolean hasBegunTransaction;

        /** When the client has sent the oldest {@code begin} whose transaction may still be open. */
        private long beginMillis = Long.MAX_VALUE;
        /** A node closes the connection if a command without an answer fails, and after some errors. */
        private boolean mayBeClosed = cluster.options().settings.get(Schema.CLIENT_IDLE) > 0;

        private boolean isTimed = true;
        private long reportedWork;
        private long sentMillis;

        Judge(int node) {
            this.node = node;
        }

        @Override
        public void sent(String text, boolean isAnswered) {
            silent += (int) SILENT.matcher(text).results().count();
            mayBeClosed |= silent > 0;
            Matcher hold = HOLD.matcher(text);
            if (hold.lookingAt()) {
                excuses.onHoldAsked(Long.parseLong(hold.group(1)));
            }
            hasBegunTransaction |= text.startsWith("begin");
            beginMillis = text.startsWith("begin") ? Math.min(beginMillis, cluster.nowMillis()) : beginMillis;
            sentMillis = waiting.isEmpty() ? cluster.nowMillis() : sentMillis;
            if (isAnswered) {
                waiting.add(new Asked(
                        text,
                        silent,
                        excuses.backlog.workOf(text, silent, !waiting.isEmpty()),
                        waiting.isEmpty() && silent == 0,
                        cluster.nowMillis()));
                excuses.onWork(node, waiting.getLast().work());
                silent = 0;
            } else if (text.startsWith(
                    "gat")) { // the client does not read the answers, but the node executes the commands
                long work = excuses.backlog.workOf(text, 0, true);
                excuses.onWork(node, work);
                cluster.world().after(cluster.options().commandTimeoutMillis, () -> excuses.onWork(node, -work));
            }
            onCommand.accept(node);
        }

        @Override
        public void stoppedReading() {
            isTimed = false;
            mayBeClosed = true;
        }

        @Override
        public void answered(String answer, long waitedMillis) {
            excuses.onWork(node, -waiting.element().work());
            judge(waiting.poll(), answer, waitedMillis);
        }

        @Override
        public void answered(String command, int silentBefore, long sentAtMillis, String answer, long waitedMillis) {
            excuses.onWork(node, 0);
            judge(new Asked(command, silentBefore, 0, false, sentAtMillis), answer, waitedMillis);
        }

        @Override
        public void inFlight(List<String> commands) {
            long work = commands.stream()
                    .mapToLong(command -> excuses.backlog.workOf(command, 0, commands.size() > 1))
                    .sum();
            excuses.onWork(node, work - reportedWork);
            reportedWork = work;
        }

        @Override
        public void lost() {
            excuses.onWork(node, -waiting.stream().mapToLong(Asked::work).sum());
            excuses.routes.look();
            mayBeClosed |= excuses.troubles(sentMillis).stream().anyMatch(each -> each.nodes.equals(List.of(node)));
            if (!waiting.isEmpty() && !mayBeClosed && excuseOf(waiting.peek(), "", sentMillis) == Excuse.NONE) {
                throw failure("A connection is closed without a reason", waiting.peek(), TextClient.LOST);
            }
            waiting.clear();
        }

        private Excuse excuseOf(Asked asked, String error, long askedMillis) {
            // In a pipeline, a command may fail at any time after its arrival, long before its answer has its turn.
            long decidedMillis = error.isEmpty() ? askedMillis : asked.sentMillis;
            return excuses.of(
                    node,
                    partitionsOf(asked, error),
                    decidedMillis,
                    Math.min(decidedMillis, beginMillis),
                    NEEDS_LOCKS.matcher(asked.command).find());
        }

        /** Returns the partitions whose faults may be the reason for an error: all, unless the error or a single key names one. */
        private List<Integer> partitionsOf(Asked asked, String error) {
            Matcher named = PARTITION.matcher(error);
            Matcher single = SINGLE_KEY.matcher(asked.command);
            if (named.find()) {
                int partition = Integer.parseInt(named.group(1));
                // A write without room waits for the evictions of any partition.
                return excuses.hasAwaitedEvictionsSince(partition, asked.sentMillis) ? partitions : List.of(partition);
            } else if (asked.isAlone && waiting.isEmpty() && beginMillis == Long.MAX_VALUE && single.lookingAt()) {
                return List.of(cluster.partitionOf(single.group(1)));
            }
            return partitions;
        }

        private void judge(Asked asked, String answer, long waitedMillis) {
            long askedMillis = cluster.nowMillis() - waitedMillis;
            refusals.look();
            int lastLine = answer.startsWith("VA ") ? 0 : answer.lastIndexOf('\n') + 1;
            String error = answer.startsWith(ERROR, lastLine) ? answer.substring(lastLine + ERROR.length()) : "";
            if (!error.isEmpty() || waitedMillis >= HEALTHY_WAIT_MAX_MILLIS) {
                excuses.routes.look();
            }
            Excuse excuse = excuseOf(asked, error, askedMillis);
            verdicts.saw(excuse.ofAnswers());
            if (error.isEmpty()) {
                acknowledged++;
            } else if (!asked.command.startsWith("backup")) {
                mayBeClosed = true;
                if (!isAllowed(asked.command, error, askedMillis, excuse)) {
                    throw failure("An error has no reason", asked, error);
                }
            }
            if (waiting.isEmpty() && (asked.command.startsWith("commit") || asked.command.startsWith("rollback"))) {
                beginMillis = Long.MAX_VALUE;
            }
            // Transactions that wait for each other's memory give up only after a fifth of the timeout.
            long memoryMillis = cluster.options().smallHeapBytes > 0 ? cluster.options().commandTimeoutMillis / 5 : 0;
            if (waitedMillis >= HEALTHY_WAIT_MAX_MILLIS + memoryMillis + asked.silent * COMMIT_MILLIS
                    && isTimed
                    && isLate(asked, answer, askedMillis, waitedMillis)) {
                throw failure(
                        "An answer is late", asked, answer.substring(lastLine) + " after " + waitedMillis + " ms");
            }
        }

        /** These are the errors of docs/compatibility.md and docs/transactions.md. */
        private boolean isAllowed(String command, String error, long askedMillis, Excuse excuse) {
            Limits limits = cluster.config().limits();
            if (error.startsWith("out of memory")) {
                return load.mayFill && refusals.isJustified(command, scene.harmSince(askedMillis - UNREST_MILLIS));
            } else if (error.startsWith("ended early: this node has no memory")) {
                return load.mayFill && limits.itemHeapBytes() > 0; // old versions get only what the items leave free
            } else if (error.contains("too large")) {
                // Other commands than set can make a large value from small parts.
                return command.length() > limits.itemMaxBytes() || hasBegunTransaction || !command.startsWith("set ");
            } else if (error.contains("other clients take all memory") && hasBegunTransaction && load.mayFill) {
                return true; // open transactions that wait for each other's memory must give up
            } else if ((error.endsWith("too many transactions are open") && isSmall.test("transactions that are open"))
                    || (error.contains("too many transactions are under way")
                            && isSmall.test("transactions that are unfinished"))) {
                return true;
            } else if (error.endsWith("other transactions hold its keys") && excuses.wasHeldSince(askedMillis)) {
                return true;
            } else if (error.endsWith("cannot end holds the key") && mayAwaitHolder()) {
                return true;
            } else if (error.startsWith("not read: a transaction has changed a key")) {
                return command.chars().filter(each -> each == ' ').count() * load.valueMaxBytes > wholeGetBytes();
            }
            boolean isKnown = UNAVAILABLE.matcher(error).matches()
                    || error.equals("busy, too many transactions are open")
                    || error.equals("too many open connections")
                    || error.startsWith("this node serves nothing now")
                    || (error.equals("this node is stopping") && command.startsWith("version"));
            verdicts.saw(excuse.ofErrors());
            return isKnown && excuse != Excuse.NONE;
        }

        /**
         * A command may take two command timeouts. So may each part of a large get, and each key of a gat or of a get
         * in a transaction. A silent command before it adds one timeout.
         */
        private boolean isLate(Asked asked, String answer, long askedMillis, long waitedMillis) {
            boolean isHeld = TRANSACTION.matcher(asked.command).lookingAt() && excuses.wasHeldSince(askedMillis);
            if (UNTIMED.matcher(asked.command).lookingAt()) {
                return false;
            } else if (load.keepsUp && !isHeld && isUndisturbed(askedMillis)) {
                return true;
            }
            boolean isByKey =
                    asked.command.startsWith("gat") || (hasBegunTransaction && asked.command.startsWith("get"));
            int commands =
                    isByKey ? asked.command.trim().split(" ").length - (asked.command.startsWith("gat") ? 2 : 1) : 1;
            return waitedMillis
                            > (2 * Math.max(1 + answer.length() / wholeGetBytes(), commands) + asked.silent)
                                    * (cluster.options().commandTimeoutMillis + SLACK_MILLIS)
                    && scene.harmSince(askedMillis - UNREST_MILLIS).stream()
                            .noneMatch(each ->
                                    each.is(Fault.Trait.LATE) && (each.nodes.isEmpty() || each.nodes.contains(node)));
        }

        private boolean isUndisturbed(long askedMillis) {
            List<Trouble> troubles = excuses.troubles(askedMillis);
            return troubles.isEmpty()
                    || (excuses.haveWorked(node, partitions, askedMillis)
                            && troubles.stream().noneMatch(each -> each.is(Fault.Trait.HOLDS)));
        }

        private SimulationFailure failure(String check, Asked asked, String answer) {
            return cluster.failure(check + ": node " + node + " answers \"" + brief(answer) + "\" to \""
                    + brief(asked.command) + "\". Recent troubles: " + scene.harmSince(sentMillis - UNREST_MILLIS));
        }
    }

    private static String brief(String text) {
        String line = text.substring(0, Math.min(1_000, text.length())).replaceAll("(.)\\1{9,}", "$1...");
        return line.substring(0, Math.min(200, line.length())).replaceAll("[^ -~]+", " ");
    }
}
