package io.ringleader.cli.local;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.Schema;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs the proxy of {@code ringleader local --proxy} on a thread of its own, and starts it again when it ends. */
final class LocalProxy {
    private static final int PORT_OFFSET = 3_000;
    private static final String HOST = "127.0.0.1";
    private static final int PROBE_MILLIS = 1_000;

    /** The banner waits at most this long for the proxy. */
    private static final long START_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ClusterConfig config;
    private final List<String> options;
    private final MergedLog log;
    private final Supervisor.Timing timing;
    private final int port;
    private final Thread thread = Thread.ofPlatform().name("proxy").daemon().unstarted(this::run);
    private final CountDownLatch stopAsked = new CountDownLatch(1);

    /** Null before the first start. */
    private volatile Process process;

    /** Whether {@link #process} has answered a command. */
    private volatile boolean hasServed;

    private volatile boolean hasFailed;
    private long startNanos;

    LocalProxy(ClusterConfig config, List<String> options, MergedLog log, Supervisor.Timing timing) {
        this.options = options;
        this.config = config;
        this.log = log;
        this.timing = timing;
        port = LocalCluster.basePort(config) + PORT_OFFSET;
    }

    /** Does nothing after the first call. */
    void start() {
        if (thread.getState() == Thread.State.NEW) {
            startNanos = System.nanoTime();
            thread.start();
        }
    }

    /** Returns the row for the banner; empty while the proxy starts. Only the caller of {@link #start} may call it. */
    Optional<LocalBanner.Row> bannerRow() {
        if (!hasFailed && !hasServed) {
            if (System.nanoTime() - startNanos < START_MAX_NANOS) {
                return Optional.empty();
            }
            log.showWarnings(MergedLog.PROXY);
            log.sayIfQuiet("The proxy does not answer yet.");
        }
        Optional<Long> pid =
                Optional.ofNullable(process).filter(Process::isAlive).map(Process::pid);
        return Optional.of(LocalBanner.Row.ofProxy(HOST, port, pid));
    }

    private boolean serves() {
        NodeTarget target = new NodeTarget(0, "proxy", new HostPort(HOST, port).toSocketAddress());
        try (NodeConnection proxy = new NodeConnection(target, NodeTarget.login(config), PROBE_MILLIS)) {
            return proxy.ask("version").startsWith("VERSION");
        } catch (IOException _) {
            return false;
        }
    }

    private void run() {
        try {
            long pauseMillis = 0;
            while (!stopAsked.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                long begunNanos = System.nanoTime();
                int code = runProcess();
                // Ctrl-C may end the proxy before this process notices the signal.
                if (!stopAsked.await(timing.signalSpreadMillis(), TimeUnit.MILLISECONDS)) {
                    pauseMillis = timing.backoffMillis(pauseMillis, System.nanoTime() - begunNanos);
                    if (!hasServed) {
                        log.showWarnings(MergedLog.PROXY);
                    }
                    log.say("The proxy (pid " + process.pid() + ") ended with " + Supervisor.describeExit(code)
                            + ". Starting it again in " + pauseMillis + " ms.");
                    hasFailed = true;
                }
            }
        } catch (IOException e) {
            log.say("The proxy cannot start at port " + port + ": " + Reason.of(e) + ". The nodes serve without it.");
            hasFailed = true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the exit code. */
    private int runProcess() throws IOException, InterruptedException {
        if (port > LocalCluster.MAX_PORT) {
            throw new IOException("the highest port is " + LocalCluster.MAX_PORT);
        }
        LocalCluster.bindBriefly(new HostPort(HOST, port));
        hasServed = false;
        process = NodeCommand.ofLauncher(arguments()).redirectErrorStream(true).start();
        if (stopAsked.getCount() == 0) {
            process.toHandle().destroy(); // stop() may have seen the previous process
        }
        Thread copier = log.startCopying(MergedLog.PROXY, process);
        while (!hasServed && !process.waitFor(timing.probeMillis(), TimeUnit.MILLISECONDS)) {
            hasServed = serves();
        }
        if (hasServed && hasFailed) {
            log.sayIfQuiet(
                    "The proxy (pid " + process.pid() + ") is back and accepts clients at " + HOST + ":" + port + ".");
        }
        copier.join();
        return process.waitFor();
    }

    private List<String> arguments() {
        String servers = config.nodes().stream()
                .map(node -> node.client().isWildcard()
                        ? HOST + ":" + node.client().port()
                        : node.client().toString())
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(
                List.of("proxy", "--servers", servers, "--listen", HOST + ":" + port, "--exit-with-parent"));
        arguments.add("--cluster=" + config.name());
        arguments.addAll(options);
        config.settings().find(Schema.AUTH_FILE).ifPresent(file -> arguments.add("--auth-file=" + file));
        return arguments;
    }

    /** Lets the proxy finish its commands, and waits for its end. Any thread may call this. */
    void stop() {
        stopAsked.countDown();
        if (process == null) {
            return;
        }
        process.toHandle().destroy();
        try {
            thread.join(timing.stopMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        process.toHandle().destroyForcibly();
    }
}
