package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.it.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@link Supervisor} with real processes. */
@Timeout(120)
@Tag("slow")
class SupervisorTest {
    private static final long NEVER = Long.MAX_VALUE;
    private static final Supervisor.Timing FAST = new Supervisor.Timing(20, 100, 20_000, 10, 40, 60_000, NEVER);

    private final Lines output = new Lines();
    private Optional<LogFiles> files = Optional.empty();
    private Supervisor supervisor;
    private CompletableFuture<Boolean> running;

    @AfterEach
    void stopWhatRuns() throws InterruptedException, ExecutionException, TimeoutException {
        supervisor.stop();
        running.get(60, TimeUnit.SECONDS);
    }

    @Test
    void theBannerIsPrintedOnceAllNodesAcceptClients() throws Exception {
        start(false, FAST, FakeNode::command, node(1), node(2));
        output.await("ready: 1 2");
        supervisor.stop();
        assertThat(running.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(output.all())
                .contains("n1 | starting", "n2 | starting", "n1 | stopping", "n2 | stopping")
                .containsOnlyOnce("ready: 1 2")
                .noneMatch(line -> line.contains("died"));
    }

    @Test
    void aNodeThatDiesIsReportedWithItsExitCode() throws Exception {
        Function<NodeConfig, List<String>> commands =
                node -> node.id() == 1 ? FakeNode.shell("echo last words; exit 7") : FakeNode.command(node);
        start(false, FAST, commands, node(1), node(2));
        output.await("n1 \\| last words");
        output.await(
                "\\*\\* \\| node 1 \\(pid \\d+\\) died after \\d+\\.\\d s with code 7\\. The other nodes go on\\.");
        output.await("To start node 1 again, run this in another terminal:");
        output.await("  start 1");
        output.await("ready: 2");
        assertThat(running).isNotDone();
    }

    @Test
    void aNodeWithABrokenDiskIsNotStartedAgain() throws Exception {
        start(true, FAST, node -> FakeNode.shell("exit 3"), node(1));
        output.await("node 1 \\(pid \\d+\\) died after .* with code 3\\.$");
        assertThat(running.get(60, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void aNodeThatIsTerminatedByHandIsReportedToo() throws Exception {
        start(false, FAST, FakeNode::command, node(1), node(2));
        long pid = Long.parseLong(output.await("pids: (\\d+)").group(1));
        assertThat(ProcessHandle.of(pid).orElseThrow().destroy()).isTrue();
        output.await("node 1 \\(pid " + pid + "\\) died after .* with code 143 \\(signal 15\\)");
    }

    @Test
    void aNodeStoppedByTheSameCtrlCIsNotReported() throws Exception {
        Supervisor.Timing patient = new Supervisor.Timing(20, 60_000, 20_000, 10, 40, 60_000, NEVER);
        start(true, patient, node -> FakeNode.shell("echo up; exit 130"), node(1));
        output.await("n1 \\| up");
        supervisor.stop();
        assertThat(running.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(output.all()).noneMatch(line -> line.contains("died"));
    }

    @Test
    void withRestartADeadNodeIsStartedAgainAfterAWaitThatGrows() throws Exception {
        start(true, FAST, node -> FakeNode.shell("exit 4"), node(1));
        for (int millis : new int[] {10, 20, 40, 40}) {
            output.await("with code 4\\. Starting it again in " + millis + " ms\\.");
        }
    }

    @Test
    void aNodeThatRanForLongIsStartedAgainAfterTheFirstWait() throws Exception {
        Supervisor.Timing nothingIsSoon = new Supervisor.Timing(20, 100, 20_000, 10, 40, -1, NEVER);
        start(true, nothingIsSoon, node -> FakeNode.shell("exit 4"), node(1));
        for (int i = 0; i < 3; i++) {
            output.await("Starting it again in 10 ms\\.");
        }
    }

    @Test
    void aNodeThatComesBackIsAnnounced() throws Exception {
        start(true, FAST, FakeNode::command, node(1));
        long pid = Long.parseLong(output.await("pids: (\\d+)").group(1));
        assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
        output.await("Starting it again");
        output.await("node 1 \\(pid \\d+\\) is back and accepts clients at 127\\.0\\.0\\.1:\\d+");
    }

    @Test
    void aNodeThatWillNotStopIsKilled() throws Exception {
        Supervisor.Timing impatient = new Supervisor.Timing(20, 100, 200, 10, 40, 60_000, NEVER);
        start(false, impatient, node -> FakeNode.shell("trap '' TERM; echo stubborn; exec cat"), node(1));
        output.await("n1 \\| stubborn");
        supervisor.stop();
        assertThat(running.get(60, TimeUnit.SECONDS)).isTrue();
        output.await("node 1 \\(pid \\d+\\) did not stop within 200 ms and is killed");
    }

    @Test
    void aNodeThatIsNeededNoMoreIsStoppedForGood() throws Exception {
        start(true, FAST, FakeNode::command, node(1), node(2));
        supervisor.awaitReady();
        supervisor.retire(List.of(2));
        assertThat(output.all()).contains("n2 | stopping").noneMatch(line -> line.contains("died"));
        assertThat(running).isNotDone();
    }

    @Test
    void whenAllNodesAreGoneTheSupervisorFails() throws Exception {
        start(false, FAST, node -> FakeNode.shell("exit 1"), node(1), node(2));
        assertThat(running.get(60, TimeUnit.SECONDS)).isFalse();
        assertThat(supervisor.isFinished()).isTrue();
        assertThat(output.all()).endsWith("** | All nodes are gone.").noneMatch(line -> line.contains("ready"));
    }

    @Test
    void aNodeThatCannotBeStartedIsReported() throws Exception {
        start(false, FAST, node -> List.of("/nonexistent/java"), node(1));
        output.await("node 1 could not be started: Cannot run program \"/nonexistent/java\"");
        assertThat(running.get(60, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void aQuietRunPrintsOnlyTheBanner(@TempDir Path data) throws Exception {
        files = Optional.of(LogFiles.in(data));
        start(false, FAST, FakeNode::command, node(1));
        String pids = output.await("pids: .*").group();
        supervisor.stop();
        running.get(60, TimeUnit.SECONDS);
        assertThat(output.all()).containsExactly("ready: 1", pids);
        assertThat(data.resolve("logs/node1.log")).hasContent("starting\nstopping\n");
    }

    @Test
    void aQuietRunShowsWhyANodeCannotStart(@TempDir Path data) throws Exception {
        files = Optional.of(LogFiles.in(data));
        start(false, FAST, node -> FakeNode.shell("echo no disk; exit 1"), node(1));
        running.get(60, TimeUnit.SECONDS);
        assertThat(output.all()).startsWith("n1 | no disk");
        assertThat(output.all()).anyMatch(line -> line.endsWith("/logs/node1.log."));
    }

    @Test
    void aQuietRunShowsTheWarningsOfASlowStart(@TempDir Path data) throws Exception {
        files = Optional.of(LogFiles.in(data));
        Supervisor.Timing impatient = new Supervisor.Timing(20, 100, 20_000, 10, 40, 60_000, 2_000);
        start(false, impatient, node -> FakeNode.shell("echo no peer; exec cat"), node(1));
        output.await("n1 \\| no peer");
        output.await("The cluster is not ready after \\d+ s.*/logs");
    }

    @Test
    void aQuietRunPrintsOneLineForEachStopAndReturnOfANode(@TempDir Path data) throws Exception {
        files = Optional.of(LogFiles.in(data));
        NodeConfig first = node(1);
        start(false, FAST, FakeNode::command, first, node(2));
        long pid = Long.parseLong(output.await("pids: (\\d+)").group(1));
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        output.await("node 1 \\(pid " + pid + "\\) died .* To start it again: start 1$");
        try (ServerSocket byHand = new ServerSocket(first.client().port(), 50, InetAddress.getLoopbackAddress())) {
            output.await("node 1 \\(started by hand\\) is back .*:" + byHand.getLocalPort());
        }
        output.await("node 1 \\(started by hand\\) has stopped");
        assertThat(output.all()).as("two lines of the banner, and three events").hasSize(5);
    }

    private void start(
            boolean restart,
            Supervisor.Timing timing,
            Function<NodeConfig, List<String>> commands,
            NodeConfig... nodes) {
        MergedLog log = new MergedLog(output.stream(), false, files);
        supervisor = new Supervisor(
                List.of(nodes), commands, node -> "start " + node.id(), log, restart, timing, SupervisorTest::banner);
        running = new CompletableFuture<>();
        // a thread of its own, because the common pool reports the ends of processes
        Thread.ofPlatform().daemon().start(() -> {
            try {
                running.complete(supervisor.run());
            } catch (InterruptedException | RuntimeException e) {
                running.completeExceptionally(e);
            }
        });
    }

    private static Optional<String> banner(List<SupervisedNode> nodes) {
        List<SupervisedNode> alive =
                nodes.stream().filter(SupervisedNode::isRunning).toList();
        StringBuilder text = new StringBuilder("ready:");
        alive.forEach(node -> text.append(' ').append(node.config.id()));
        text.append("\npids:");
        alive.forEach(node -> text.append(' ').append(node.process.pid()));
        return Optional.of(text.toString());
    }

    private static NodeConfig node(int id) {
        return new NodeConfig(
                id,
                new HostPort("127.0.0.1", Ports.free()),
                new HostPort("127.0.0.1", Ports.free()),
                Path.of("unused"));
    }
}
