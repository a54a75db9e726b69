package io.ringleader.lab.sim;

import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import io.ringleader.proxy.Proxy;
import io.ringleader.proxy.ProxyEnvironment;
import io.ringleader.proxy.ProxyOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The process of a real {@link Proxy} on a host of its own, beside a {@link SimCluster}. */
public final class SimProxy {
    private static final int FIRST_PORT = 14_000;
    private static final long THREAD_DELAY_NANOS = 50_000;

    public static final long HEAP_BYTES = 96L << 20;

    public final String host;
    public final HostPort address;
    public final VirtualProcess process;
    public final Proxy proxy;
    /** The limits for the largest values that this proxy could serve. */
    public final Limits limits;

    final List<HostPort> servers;
    final MachineClock clock;

    /** When {@link Proxies} first saw that this process was ready. */
    long readyMillis = Long.MAX_VALUE;

    private final SimCluster cluster;
    private boolean isStopping;
    private Optional<String> exitReason = Optional.empty();

    /** Starts a proxy that knows all members and the users of the cluster. The number decides its host and its address. */
    public SimProxy(SimCluster cluster, int number) {
        this(cluster, number, UnaryOperator.identity());
    }

    /** @param choices adds options, such as a zone */
    public SimProxy(SimCluster cluster, int number, UnaryOperator<ProxyOptions> choices) {
        this(
                cluster,
                number,
                cluster.ring().nodes().stream().map(RingRecord.Member::client).toList(),
                cluster.options().passwords,
                choices);
    }

    public SimProxy(SimCluster cluster, int number, List<HostPort> servers, Map<String, String> passwords) {
        this(cluster, number, servers, passwords, UnaryOperator.identity());
    }

    public SimProxy(
            SimCluster cluster,
            int number,
            List<HostPort> servers,
            Map<String, String> passwords,
            UnaryOperator<ProxyOptions> choices) {
        this.cluster = cluster;
        this.servers = servers;
        host = SimCluster.PROXY + number;
        address = new HostPort("127.0.1.1", FIRST_PORT + number);
        VirtualWorld world = cluster.world();
        process = world.process(host);
        clock = new MachineClock(world, "a proxy");
        process.onLoopFailure((name, cause) -> {
            throw cluster.failure("The loop of " + host + " failed", cause);
        });
        Loop loop = process.loop("proxy", THREAD_DELAY_NANOS);
        ProxyOptions options = choices.apply(
                new ProxyOptions(servers, address, passwords, HEAP_BYTES, cluster.options().maxConnections)
                        .withOrder(cluster.options().order));
        limits = options.largestLimits();
        Network network = process.network(loop, 2 * limits.frameMaxBytes());
        proxy = new Proxy(
                options,
                new ProxyEnvironment(
                        clock,
                        new Random(world.random().nextLong()),
                        loop,
                        network,
                        network,
                        () -> new TreeMap<>(Map.of("version", "0.0.1")),
                        this::onExit));
        cluster.note("start " + host);
        try {
            proxy.start();
        } catch (IOException e) {
            throw cluster.failure(host + " cannot start", e);
        }
    }

    private void onExit(String reason) {
        cluster.note(host + ": " + reason);
        exitReason = Optional.of(reason);
        process.kill();
    }

    /** Returns why the proxy has ended by itself. */
    public Optional<String> exitReason() {
        return exitReason;
    }

    /** Tells the proxy to stop in good order, as a SIGTERM does. */
    public void stop() {
        if (!isStopping) {
            isStopping = true;
            proxy.leave(process::kill);
        }
    }

    /** Suspends the machine for this time. Its monotonic clock stands still, so the proxy cannot notice this. */
    public void sleep(long millis) {
        cluster.note(host + " sleeps for " + millis + " ms");
        clock.sleep();
        cluster.world().after(millis, clock::wake);
        process.standStill(millis * Clock.NANOS_PER_MILLI);
    }

    public boolean isAwake() {
        return process.isAlive() && !process.isStandingStill();
    }

    /** Returns whether the member is in the {@code --servers} of this proxy, or in the newest ring that it has heard of. */
    public boolean knows(RingRecord.Member member) {
        return servers.contains(member.client()) || proxy.facts().nodes().containsKey(member.id());
    }

    public RetainedHeap heap() {
        return RetainedHeap.of(List.of(proxy, process.scheduled()));
    }

    public SimProxy awaitReady() {
        cluster.runUntil(() -> proxy.facts().trouble().isEmpty(), 20_000, host + " is ready");
        return this;
    }

    /** Connects a client that does not log in, and whose answers only the caller judges. */
    public TextClient client() {
        TextClient client = new TextClient(cluster.world(), 20_000);
        connect(client);
        return client;
    }

    public void connect(ConnectionHandler handler) {
        cluster.clientHost().connect(address.toSocketAddress(), handler);
    }

    @Override
    public String toString() {
        return host + " with the links " + proxy.facts().nodes() + ": "
                + proxy.facts().trouble().orElse("ready");
    }
}
