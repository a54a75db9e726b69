package io.ringleader.cli.local;

import io.ringleader.cli.local.SupervisedNode.State;
import io.ringleader.config.NodeConfig;
import io.ringleader.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs the processes of some nodes: starts them, merges their logs, reports when all nodes are ready and when a node
 * dies, restarts dead nodes if it was told to, and stops all nodes.
 *
 * <p>The thread that calls {@link #run} checks all nodes at regular intervals. Any thread may call the other methods.
 */
final class Supervisor {
    /**
     * Timeouts.
     *
     * @param probeMillis interval at which the supervisor looks at the nodes
     * @param signalSpreadMillis a signal such as Ctrl-C reaches the supervisor and the nodes. The supervisor may notice
     *     it up to this much later than a node
     * @param stopMillis how long nodes may take to stop before they are killed
     * @param backoffFirstMillis pause before the first restart of a node
     * @param backoffMaxMillis longest pause before a restart
     * @param soonMillis if a node dies within this time after its start, its next pause is twice as long. After a
     *     longer run, the pause is {@code backoffFirstMillis} again
     * @param slowStartMillis if the cluster is not ready after this time, a quiet log shows the warnings of the nodes
     */
    record Timing(
            long probeMillis,
            long signalSpreadMillis,
            long stopMillis,
            long backoffFirstMillis,
            long backoffMaxMillis,
            long soonMillis,
            long slowStartMillis) {
        /**
         * @param leaveMillis how long a stopping node may take to transfer its leaderships and to answer its clients
         */
        static Timing usual(long leaveMillis) {
            return new Timing(100, 500, 10_000 + leaveMillis, 500, 30_000, 10_000, 30_000);
        }

        /** Returns the pause before a restart, from the previous pause (0 if there was none) and the length of the run. */
        long backoffMillis(long previousMillis, long ranNanos) {
            boolean soon = TimeUnit.NANOSECONDS.toMillis(ranNanos) <= soonMillis && previousMillis > 0;
            return soon ? Math.min(2 * previousMillis, backoffMaxMillis) : backoffFirstMillis;
        }
    }

    /** Exit codes of a process that was told to stop: 0, or 128 plus the number of SIGINT or SIGTERM. */
    private static final Set<Integer> TOLD_TO_STOP = Set.of(0, 130, 143);

    /** After a process has ended, its remaining output is copied for at most this long. */
    private static final int LAST_OUTPUT_MILLIS = 2_000;

    private static final int CONNECT_TIMEOUT_MILLIS = 500;
    private static final int EXIT_BY_SIGNAL = 128;

    /** A node that the user has started is probed only in one of this many rounds, because it counts connections. */
    private static final int ROUNDS_PER_PROBE_BY_HAND = 10;

    private final List<SupervisedNode> nodes;
    private final Function<NodeConfig, List<String>> commands;
    private final Function<NodeConfig, String> byHand;
    private final MergedLog log;
    private final boolean restart;
    private final Timing timing;
    private final Function<List<SupervisedNode>, Optional<String>> banner;
    private final CountDownLatch stopAsked = new CountDownLatch(1);
    private final CountDownLatch ready = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final long begunNanos = System.nanoTime();
    private boolean isSlowStartReported;
    private long rounds;

    /**
     * @param commands returns the command line that runs a node. The process of the node must write its log to standard
     *     output. It must exit when its standard input ends, because this is how it notices that the supervisor was
     *     killed
     * @param byHand returns the command with which the user can start a dead node again
     * @param banner called again and again once the nodes accept clients, and may finish the start. Returns the text to
     *     print when the cluster is ready; empty if it is not ready yet
     */
    Supervisor(
            List<NodeConfig> nodes,
            Function<NodeConfig, List<String>> commands,
            Function<NodeConfig, String> byHand,
            MergedLog log,
            boolean restart,
            Timing timing,
            Function<List<SupervisedNode>, Optional<String>> banner) {
        this.nodes = nodes.stream().map(SupervisedNode::new).toList();
        this.commands = commands;
        this.byHand = byHand;
        this.log = log;
        this.restart = restart;
        this.timing = timing;
        this.banner = banner;
    }

    /** Makes {@link #run} stop all nodes and return. */
    void stop() {
        stopAsked.countDown();
    }

    /** Waits until {@link #run} has returned, but not longer than a stop may take. */
    void awaitFinished() throws InterruptedException {
        finished.await(2 * timing.stopMillis, TimeUnit.MILLISECONDS);
    }

    /** Waits until the banner is printed. */
    void awaitReady() throws InterruptedException {
        ready.await();
    }

    /** Stops these nodes for good, and returns when they have ended. */
    synchronized void retire(List<Integer> ids) throws InterruptedException {
        List<SupervisedNode> retired =
                nodes.stream().filter(node -> ids.contains(node.config.id())).toList();
        for (SupervisedNode node : retired) {
            node.state = State.GONE;
            node.isLeftToUser = false;
        }
        end(retired);
    }

    boolean isFinished() {
        return finished.getCount() == 0;
    }

    /**
     * Starts all nodes and returns when all have ended.
     *
     * @return whether a stop was requested; false if all nodes died by themselves
     */
    boolean run() throws InterruptedException {
        try {
            do {
                supervise();
                if (nodes.stream().allMatch(node -> node.state == State.GONE)) {
                    log.say("All nodes are gone.");
                    return false;
                }
            } while (!stopAsked.await(timing.probeMillis, TimeUnit.MILLISECONDS));
            return true;
        } finally {
            end(nodes);
            finished.countDown();
        }
    }

    private synchronized void supervise() throws InterruptedException {
        for (SupervisedNode node : nodes) {
            if (node.isRunning() && !node.process.isAlive()) {
                if (wasStoppedWithUs(node.process.exitValue())) {
                    return;
                }
                died(node);
            }
            if (node.state == State.WAITING && node.restartAtNanos - System.nanoTime() <= 0) {
                start(node);
            }
        }
        probe();
        if (log.isQuiet()) {
            reportSlowStart();
            if (rounds++ % ROUNDS_PER_PROBE_BY_HAND == 0) {
                nodes.stream().filter(node -> node.isLeftToUser).forEach(this::probeStartedByHand);
            }
        }
    }

    private void reportSlowStart() {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
        if (!isReady() && !isSlowStartReported && millis >= timing.slowStartMillis) {
            isSlowStartReported = true;
            nodes.forEach(node -> log.showWarnings(node.config.id()));
            log.say("The cluster is not ready after " + millis / 1_000 + " s. The start goes on; the logs are in "
                    + log.directory() + ".");
        }
    }

    private void probeStartedByHand(SupervisedNode node) {
        boolean accepts = accepts(node.address());
        if (accepts != node.accepts) {
            node.accepts = accepts;
            log.say("node " + node.config.id() + " (started by hand) "
                    + (accepts ? "is back and accepts clients at " + node.config.client() + "." : "has stopped."));
        }
    }

    /**
     * Returns whether the node ended because of a signal that also stops the supervisor. For example, Ctrl-C reaches
     * every process in the foreground. A node may end before the supervisor notices the signal, so this method waits a
     * moment.
     */
    private boolean wasStoppedWithUs(int exitCode) throws InterruptedException {
        return TOLD_TO_STOP.contains(exitCode) && stopAsked.await(timing.signalSpreadMillis, TimeUnit.MILLISECONDS);
    }

    private void start(SupervisedNode node) {
        node.accepts = false;
        node.startedAtNanos = System.nanoTime();
        try {
            node.process = new ProcessBuilder(commands.apply(node.config))
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            node.process = null;
            node.copier = null;
            log.say(afterDeath(node, node + " could not be started: " + e.getMessage(), restart));
            return;
        }
        node.state = State.RUNNING;
        node.copier = log.startCopying(node.config.id(), node.process);
    }

    private void died(SupervisedNode node) throws InterruptedException {
        awaitOutput(node);
        if (!isReady() || !node.accepts) {
            log.showWarnings(node.config.id()); // the start has failed
        }
        node.accepts = false;
        double seconds = (System.nanoTime() - node.startedAtNanos) / 1e9;
        int code = node.process.exitValue();
        String end = String.format(Locale.ROOT, "%s died after %.1f s with %s", node, seconds, describeExit(code));
        // With this exit code, never restart the node. For example, its disk may have lost a write, so the node must
        // not continue with this disk.
        boolean mayRun = code != NodeProcess.EXIT_LOOP_FAILED;
        String message = afterDeath(node, end, restart && mayRun);
        if (log.isQuiet() && code > 0 && code < EXIT_BY_SIGNAL) {
            message += " The cause is in " + log.directory().resolve(MergedLog.fileOf(node.config.id())) + ".";
        }
        node.isLeftToUser = !restart && mayRun && nodes.stream().anyMatch(SupervisedNode::isRunning);
        if (!node.isLeftToUser) {
            log.say(message);
        } else if (log.isQuiet()) {
            log.say(message + " To start it again: " + byHand.apply(node.config));
        } else {
            log.say(message);
            log.sayPlain("\nTo start node " + node.config.id() + " again, run this in another terminal:\n\n  "
                    + byHand.apply(node.config) + "\n");
        }
    }

    /** Gives the node up or plans its restart, and returns the message for the user. */
    private String afterDeath(SupervisedNode node, String what, boolean again) {
        if (!again) {
            node.state = State.GONE;
            boolean alone = nodes.stream().allMatch(other -> other.state == State.GONE);
            return what + (alone ? "." : ". The other nodes go on.");
        }
        node.backoffMillis = timing.backoffMillis(node.backoffMillis, System.nanoTime() - node.startedAtNanos);
        node.restartAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(node.backoffMillis);
        node.state = State.WAITING;
        return what + ". Starting it again in " + node.backoffMillis + " ms.";
    }

    static String describeExit(int code) {
        return code > EXIT_BY_SIGNAL && code < EXIT_BY_SIGNAL + 32
                ? "code " + code + " (signal " + (code - EXIT_BY_SIGNAL) + ")"
                : "code " + code;
    }

    /**
     * Tests which nodes accept clients. When all running nodes do, prints the banner as soon as there is one.
     */
    private void probe() {
        boolean all = true;
        for (SupervisedNode node : nodes) {
            if (node.isRunning() && !node.accepts) {
                node.accepts = accepts(node.address());
                if (node.accepts && isReady()) {
                    log.say(node + " is back and accepts clients at " + node.config.client() + ".");
                }
            }
            all &= node.accepts || node.state == State.GONE;
        }
        if (all && !isReady() && nodes.stream().anyMatch(SupervisedNode::isRunning)) {
            banner.apply(nodes).ifPresent(text -> {
                log.sayPlain(text);
                ready.countDown();
            });
        }
    }

    private boolean isReady() {
        return ready.getCount() == 0;
    }

    private static boolean accepts(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private synchronized void end(List<SupervisedNode> those) throws InterruptedException {
        // Do not call Process.destroy: it would also close the pipe from the node, and the last lines of the node's log
        // would be lost.
        for (SupervisedNode node : those) {
            if (node.process != null && node.process.isAlive()) {
                node.process.toHandle().destroy();
            }
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timing.stopMillis);
        for (SupervisedNode node : those) {
            if (node.process == null) {
                continue;
            }
            if (!node.process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                log.say(node + " did not stop within " + timing.stopMillis + " ms and is killed.");
                node.process.toHandle().destroyForcibly();
                node.process.waitFor(timing.stopMillis, TimeUnit.MILLISECONDS);
            }
            awaitOutput(node);
        }
    }

    /** Waits until the last lines of a process are printed, so that the report of its end comes after them. */
    private void awaitOutput(SupervisedNode node) throws InterruptedException {
        if (node.copier != null) {
            // wait only for a limited time, because a child process of the node may still run and keep the pipe open
            node.copier.join(LAST_OUTPUT_MILLIS);
        }
    }
}
