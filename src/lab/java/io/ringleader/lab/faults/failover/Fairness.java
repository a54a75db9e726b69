package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceNode;
import io.ringleader.lab.faults.namespaces.Standings;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Measures how much one bad client or node disturbs all others, compared with a quiet run just before. There must be no
 * errors, and no delay above the limit of the scenario. Part of {@code make test-failover} ({@code ONLY=fairness}).
 */
final class Fairness {
    private static final Duration MEASURED = Duration.ofSeconds(8);
    private static final Duration SETTLED = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int HUGE_BYTES = (1 << 20) - 1024;
    private static final int HUGE_PER_SECOND = 10;
    /** Delays up to this length are normal on a busy machine, and do not count as harm. */
    private static final double NOISE_MILLIS = 20;
    /** A scenario fails only if each attempt shows harm. Other work on the machine disturbs only some attempts. */
    private static final int ATTEMPTS = 3;

    private static final String HEAD = """
            | what one does | what it got done | others, operations per second: quiet / then | others, latency, ms, p99 / max: quiet | then | errors of others |
            | --- | --- | --- | --- | --- | --- |
            """;

    /** A bad client or node. It misbehaves until it is closed. */
    private interface Offender extends AutoCloseable {
        /** Returns the result, and throws if the bad client has ended by itself. */
        String done() throws IOException;

        @Override
        void close() throws IOException;
    }

    private interface Offence {
        Offender begin() throws IOException;
    }

    /**
     * The allowed effects on other clients.
     *
     * @param rateShareMin the lowest rate, as a share of the rate in the quiet run
     * @param p99FactorMax the highest 99th percentile, as a multiple of that in the quiet run. The noise comes on top
     */
    private record Bound(double rateShareMin, double p99FactorMax) {
        String broken(Victims.Result quiet, Victims.Result then) {
            double p99MillisMax = p99FactorMax * quiet.latencyMillis()[1] + NOISE_MILLIS;
            if (then.perSecond() < rateShareMin * quiet.perSecond()) {
                return "the rate of others fell below " + rateShareMin + " of what it was";
            } else if (then.latencyMillis()[1] > p99MillisMax) {
                return "the p99 of others rose above " + Math.round(p99MillisMax) + " ms";
            }
            return "";
        }
    }

    private static final Bound NO_HARM = new Bound(0.7, 2);
    /** Clients that ask for as much as possible may take their share of the processors, but not the share of others. */
    private static final Bound A_SHARE = new Bound(0.25, 10);

    private final NamespaceCluster cluster;

    private Fairness(NamespaceCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns what failed. */
    static List<String> run() throws Exception {
        try (NamespaceCluster cluster = NamespaceCluster.started(3, Map.of())) {
            return new Fairness(cluster).measure();
        }
    }

    private List<String> measure() throws Exception {
        List<String> failures = new ArrayList<>();
        System.out.print(HEAD);
        Victims.run(cluster.nodes(), MEASURED);
        List<NamespaceNode> all = cluster.nodes();
        compare("sets " + HUGE_PER_SECOND + " values of 1 MiB per second", this::huge, all, NO_HARM, failures);
        compare("sets values of 1 MiB as fast as it can", this::hugeStream, all, A_SHARE, failures);
        String slow = "asks for values of 1 MiB and does not read the answers";
        compare(slow, this::slowReader, all, NO_HARM, failures);
        int follower = leastLeader();
        List<NamespaceNode> others =
                all.stream().filter(node -> node.id() != follower).toList();
        Offence pause = () -> fault(new Fault.Paused(follower));
        compare("is a follower that stands still", pause, others, NO_HARM, failures);
        Offence kill = () -> fault(new Fault.Killed(follower));
        compare("is a follower that is dead", kill, others, NO_HARM, failures);
        return failures;
    }

    private void compare(String what, Offence offence, List<NamespaceNode> nodes, Bound bound, List<String> failures)
            throws Exception {
        String broken = "not measured";
        for (int attempt = 1; !broken.isEmpty() && attempt <= ATTEMPTS; attempt++) {
            Victims.Result quiet = Victims.run(nodes, MEASURED);
            try (Offender offender = offence.begin()) {
                Stage.pause(SETTLED);
                Victims.Result then = Victims.run(nodes, MEASURED);
                System.out.print(row(what, offender.done(), quiet, then));
                broken = bound.broken(quiet, then);
                if (then.errors() > 0) {
                    failures.add("One " + what + ": " + then.errors() + " errors of others");
                }
            }
            cluster.awaitReady();
        }
        if (!broken.isEmpty()) {
            failures.add("One " + what + ": " + broken);
        }
    }

    private static String row(String what, String done, Victims.Result quiet, Victims.Result then) {
        return String.format(
                Locale.ROOT,
                "| %s | %s | %.0f / %.0f | %.0f / %.0f | %.0f / %.0f | %d |%n",
                what,
                done,
                quiet.perSecond(),
                then.perSecond(),
                quiet.latencyMillis()[1],
                quiet.latencyMillis()[2],
                then.latencyMillis()[1],
                then.latencyMillis()[2],
                then.errors());
    }

    private int leastLeader() throws IOException {
        Standings standings = cluster.standings();
        return cluster.ids().stream()
                .min(Comparator.comparingLong(standings::ledBy))
                .orElseThrow();
    }

    private Offender fault(Fault fault) throws IOException {
        cluster.inject(fault);
        return new Offender() {
            @Override
            public String done() {
                return "";
            }

            @Override
            public void close() throws IOException {
                cluster.heal(fault);
            }
        };
    }

    private Offender huge() throws IOException {
        return huge(1_000_000_000L / HUGE_PER_SECOND);
    }

    private Offender hugeStream() throws IOException {
        return huge(0);
    }

    private Offender huge(long intervalNanos) throws IOException {
        SocketClient client = new SocketClient(cluster.node(1).clientAddress(), PATIENCE);
        String value = "h".repeat(HUGE_BYTES);
        AtomicLong stored = new AtomicLong();
        long startNanos = System.nanoTime();
        return onThread(
                client::close,
                () -> String.format(Locale.ROOT, "%.0f MiB/s", stored.get() * 1e9 / (System.nanoTime() - startNanos)),
                () -> {
                    for (int i = 0; ; i++) {
                        LockSupport.parkNanos(startNanos + i * intervalNanos - System.nanoTime());
                        if (!client.set("huge" + i % 50, value).equals("STORED")) {
                            return;
                        }
                        stored.incrementAndGet();
                    }
                });
    }

    private Offender slowReader() throws IOException {
        try (SocketClient client = new SocketClient(cluster.node(1).clientAddress(), PATIENCE)) {
            if (!client.set("huge", "h".repeat(HUGE_BYTES)).equals("STORED")) {
                throw new IOException("The value that is asked for could not be stored.");
            }
        }
        Socket socket = new Socket();
        socket.connect(cluster.node(1).clientAddress());
        AtomicLong sent = new AtomicLong();
        byte[] question = "get huge\r\n".getBytes(StandardCharsets.US_ASCII);
        return onThread(socket::close, () -> sent.get() + " questions sent", () -> {
            while (true) {
                socket.getOutputStream().write(question);
                sent.incrementAndGet();
            }
        });
    }

    private interface Work {
        void run() throws IOException;
    }

    private interface End {
        void end() throws IOException;
    }

    private static Offender onThread(End end, Supplier<String> done, Work work) {
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try {
                work.run();
            } catch (IOException _) {
                // the work ends when its connection is closed
            }
        });
        return new Offender() {
            @Override
            public String done() throws IOException {
                if (!thread.isAlive()) {
                    throw new IOException("What was to harm others has ended by itself: " + done.get());
                }
                return done.get();
            }

            @Override
            public void close() throws IOException {
                end.end();
            }
        };
    }
}
