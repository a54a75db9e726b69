package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.lab.trace.TraceEvent.LinkState;
import io.ringleader.lab.trace.TraceEvent.Phase;
import io.ringleader.lab.trace.TraceRecorder;
import io.ringleader.raft.StepObserver;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Records the events of a {@link SimCluster} with a {@link TraceRecorder}. This class only observes: it plans no event
 * of the simulation and draws no random number. So a seed gives the same run with and without a trace.
 */
final class Tracing {
    private static final int TEXT_MAX_CHARS = 200;

    private final TraceRecorder recorder;
    private final VirtualWorld world;
    private ClusterConfig config;
    private final TracedMessages messages = new TracedMessages(this);
    /**
     * The future ends of faults that end by themselves, by time. Before {@link #record} records an event, it records
     * all ends that are due by then, because a trace is in the order of time.
     */
    private final TreeMap<Long, List<TraceEvent>> later = new TreeMap<>();
    /**
     * The numbers of clients that have gone. New clients get these numbers. Otherwise the picture of the trace would
     * become too wide, because it has one column for each number.
     */
    private final TreeSet<Integer> freeClients = new TreeSet<>();

    private int clients;
    private long operations;
    private boolean failed;

    Tracing(TraceRecorder recorder, VirtualWorld world, ClusterConfig config, ClusterOptions options, long seed) {
        this.recorder = recorder;
        this.world = world;
        this.config = config;
        if (recorder.isOn()) {
            recorder.record(new TraceEvent.Run(
                    0,
                    seed,
                    options.nodes + options.spares,
                    options.growth * config.partitions(),
                    config.replicas(),
                    "simulated"));
            world.watchLinks(this::linkChanged);
        }
    }

    void onRepartition(ClusterConfig next) {
        config = next;
    }

    boolean isOn() {
        return recorder.isOn();
    }

    long nowNanos() {
        return world.elapsedNanos();
    }

    TracedMessages messages() {
        return messages;
    }

    void record(TraceEvent event) {
        while (!later.isEmpty() && later.firstKey() <= event.atNanos()) {
            later.pollFirstEntry().getValue().forEach(recorder::record);
        }
        recorder.record(event);
    }

    private void recordLater(TraceEvent event) {
        later.computeIfAbsent(event.atNanos(), at -> new ArrayList<>()).add(event);
    }

    /** Cancels the matching events of {@link #later}. */
    private void forgetLater(Predicate<TraceEvent> which) {
        later.values().forEach(events -> events.removeIf(which));
    }

    // ---- nodes and links

    void life(int node, Phase phase, String detail) {
        forgetLater(event -> event instanceof TraceEvent.Life resume && resume.node() == node);
        record(new TraceEvent.Life(nowNanos(), node, phase, detail));
        if (phase != Phase.START) {
            messages.receiverIsDown(node);
        }
    }

    void paused(int node, long nanos) {
        forgetLater(event -> event instanceof TraceEvent.Life resume && resume.node() == node);
        if (nanos > 0) {
            record(new TraceEvent.Life(nowNanos(), node, Phase.PAUSE, "for " + nanos / 1_000_000 + " ms"));
        }
        recordLater(new TraceEvent.Life(nowNanos() + nanos, node, Phase.RESUME, ""));
    }

    void clockSkewed(int node, long millis) {
        record(new TraceEvent.ClockSkewed(nowNanos(), node, millis, ""));
    }

    void diskFault(int node, String fault) {
        record(new TraceEvent.DiskFault(nowNanos(), node, fault));
    }

    private void linkChanged(String fromHost, String toHost, LinkState state, long untilNanos) {
        int from = nodeOf(fromHost);
        int to = nodeOf(toHost);
        if (from == 0 || to == 0) {
            return;
        }
        record(new TraceEvent.LinkChanged(nowNanos(), from, to, state, ""));
        forgetLater(
                event -> event instanceof TraceEvent.LinkChanged mended && mended.from() == from && mended.to() == to);
        if (state == LinkState.CLOGGED) {
            recordLater(new TraceEvent.LinkChanged(untilNanos, from, to, LinkState.MENDED, ""));
        }
    }

    /** Returns the id of the node on this host, or 0 if the host has no node. */
    private int nodeOf(String host) {
        return host.startsWith(SimCluster.NODE) ? Integer.parseInt(host.substring(SimCluster.NODE.length())) : 0;
    }

    void note(String text) {
        record(new TraceEvent.Note(nowNanos(), 0, text));
    }

    /** Records a failure. */
    void failed(String what) {
        record(new TraceEvent.Failed(nowNanos(), what));
    }

    /** Records the failure that ends the run. Loops wrap this failure in further failures, which are not recorded. */
    void ended(String what) {
        if (!failed) {
            failed = true;
            failed(what);
        }
    }

    // ---- replicas

    /** Creates an observer for a replica of the machine. */
    StepObserver of(Machine machine, int partition) {
        return isOn() ? new TracedReplica(this, machine, partition) : StepObserver.NONE;
    }

    // ---- clients

    /** Called when there is a new client. Returns its number. */
    int clientIsThere() {
        Integer free = freeClients.pollFirst();
        return free != null ? free : ++clients;
    }

    void clientIsGone(int client) {
        freeClients.add(client);
    }

    /** Records the command. Returns a consumer that records the answer and then passes it on to {@code asker}. */
    Consumer<String> asked(int client, String command, Consumer<String> asker) {
        if (!isOn()) {
            return asker;
        }
        long operation = ++operations;
        String line = command.lines().findFirst().orElse("");
        String[] words = line.split(" ", 3);
        boolean hasKey = words.length > 1 && !words[0].equals("stats");
        byte[] key = hasKey ? words[1].getBytes(StandardCharsets.ISO_8859_1) : new byte[0];
        int partition = hasKey ? config.buildRing().partitionOf(key, 0, key.length) : TraceEvent.NO_PARTITION;
        record(new TraceEvent.Invoked(
                nowNanos(),
                client,
                operation,
                partition,
                hasKey ? words[1] : "",
                words.length > 2 ? words[0] + " " + shortened(words[2]) : words[0]));
        return answer -> {
            boolean unknown = TextClient.isUnknown(answer);
            record(new TraceEvent.Completed(
                    nowNanos(), client, operation, TraceEvent.NOT_KNOWN, shortened(answer), unknown));
            asker.accept(answer);
        };
    }

    private static String shortened(String text) {
        return text.length() <= TEXT_MAX_CHARS ? text : text.substring(0, TEXT_MAX_CHARS) + "...";
    }
}
