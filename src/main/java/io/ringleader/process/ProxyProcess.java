package io.ringleader.process;

import io.ringleader.budget.SpareHeap;
import io.ringleader.config.CommandOrder;
import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import io.ringleader.http.HttpPort;
import io.ringleader.http.ProxySite;
import io.ringleader.loop.SystemClock;
import io.ringleader.net.tcp.SelectorLoop;
import io.ringleader.net.tcp.TcpNetwork;
import io.ringleader.proxy.Proxy;
import io.ringleader.proxy.ProxyEnvironment;
import io.ringleader.proxy.ProxyListening;
import io.ringleader.proxy.ProxyOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one proxy in this process, with one loop and real sockets. */
public final class ProxyProcess {
    private static final Logger log = LoggerFactory.getLogger(ProxyProcess.class);

    /** The connections of clients may take 1 / CONNECTIONS_SHARE of the heap. */
    private static final int CONNECTIONS_SHARE = 8;

    /** The proxy does not know the ring yet, so it reserves descriptors as a node with this many peers does. */
    private static final int PEERS = 16;

    /** The proxy stops after this time even if its loop hangs. Kubernetes would kill it after 30 s. */
    private static final long STOP_MAX_SECONDS = 25;

    /** The arguments of the command, after their checks. */
    public record Arguments(
            List<HostPort> servers,
            boolean onlyServers,
            Optional<String> cluster,
            Optional<String> zone,
            ProxyListening listen,
            CommandOrder order,
            Optional<HostPort> http) {}

    private final Descriptors descriptors = Descriptors.of(Descriptors.maxOfProcess(), PEERS, 0);
    private final ProxyOptions options;
    private final Optional<HostPort> httpAddress;
    private final Optional<String> host;
    private final SelectorLoop loop;
    private final TcpNetwork clientNetwork;
    private final TcpNetwork nodeNetwork;
    private final Proxy proxy;

    /** Null if the proxy has no HTTP port. */
    private HttpPort http;

    public ProxyProcess(Arguments given, Map<String, String> passwords) throws IOException {
        long heapBytes = Runtime.getRuntime().maxMemory();
        options = new ProxyOptions(
                given.servers(),
                given.onlyServers(),
                given.cluster(),
                given.zone(),
                given.listen(),
                given.order(),
                passwords,
                heapBytes,
                maxConnections(heapBytes, descriptors));
        httpAddress = given.http();
        host = options.listen().first().filter(HostPort::isWildcard).isPresent() ? hostName() : Optional.empty();
        Limits limits = options.largestLimits();
        long commandMillis = Schema.COMMAND.fallback();
        loop = new SelectorLoop("proxy", Lifetime.haltingAfter((name, cause) -> reportFailure(cause)));
        clientNetwork = new TcpNetwork(
                loop,
                NetworkLimits.forClients(limits, commandMillis, descriptors.connectionsBeyondClients()),
                NetworkLimits.FULL);
        Limits ofLinks = limits.with(Limits.Size.PEER_BACKLOG, 2 * limits.frameMaxBytes());
        nodeNetwork = new TcpNetwork(loop, NetworkLimits.forPeers(ofLinks, commandMillis), new byte[0]);
        proxy = new Proxy(
                options,
                new ProxyEnvironment(
                        SystemClock.INSTANCE,
                        new SecureRandom(),
                        loop,
                        clientNetwork,
                        nodeNetwork,
                        this::facts,
                        ProxyProcess::exit));
    }

    /** Returns how many clients the heap and the descriptors allow, but no more than a node has by default. */
    public static long maxConnections(long heapBytes, Descriptors descriptors) throws IOException {
        long wanted =
                Math.min(Schema.MAX_CONNECTIONS.fallback(), heapBytes / CONNECTIONS_SHARE / SpareHeap.CONNECTION_BYTES);
        if (descriptors.clientsMax(wanted) < 1) {
            throw new IOException(
                    "This process may open only " + descriptors.max() + " files and sockets. Raise the limit to "
                            + descriptors.needed(wanted) + " (ulimit -n, or LimitNOFILE of systemd).");
        }
        return descriptors.clientsMax(wanted);
    }

    /** Asks the kernel, because Java would also look up the name, which can take seconds. */
    private static Optional<String> hostName() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).stream()
                    .findFirst();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Opens the port for clients last, because only a running loop notices a client that gives up. */
    public void start(Lifetime lifetime) throws IOException {
        facts(); // now, because later all descriptors may be in use
        if (httpAddress.isPresent()) {
            ProxySite.Surroundings surroundings = new ProxySite.Surroundings(
                    proxy::inspect,
                    options.maxConnections(),
                    Version.number(),
                    Version.commit(),
                    clientNetwork::stats,
                    nodeNetwork::stats,
                    loop::longestDelayNanos);
            http = new HttpPort(
                    httpAddress.get(),
                    surroundings,
                    SystemClock.INSTANCE,
                    descriptors.forHttp(options.maxConnections()),
                    Executors.newCachedThreadPool(
                            Thread.ofPlatform().daemon().name("http").factory())::execute);
        }
        proxy.start();
        log.info(
                "A proxy for {} at {} starts at {}, for up to {} clients: {}",
                options.cluster().map(name -> "the cluster " + name).orElse("any cluster"),
                options.servers(),
                options.listen(),
                options.maxConnections(),
                Version.text());
        lifetime.onServing(proxy::setUsers, this::stop);
        loop.start();
    }

    private SortedMap<String, String> facts() {
        SortedMap<String, String> facts = ProcessFacts.read(clientNetwork.stats());
        host.ifPresent(name -> facts.put("host", name));
        return facts;
    }

    /** Returns the exit code. */
    private static int reportFailure(Throwable cause) {
        log.error("The loop failed, so this proxy stops at once.", cause);
        return NodeProcess.EXIT_LOOP_FAILED;
    }

    private static void exit(String reason) {
        log.error("{}", reason);
        Lifetime.halt(1);
    }

    private void stop() throws InterruptedException {
        CountDownLatch left = new CountDownLatch(1);
        proxy.leave(left::countDown);
        left.await(STOP_MAX_SECONDS, TimeUnit.SECONDS);
        if (http != null) {
            http.close();
        }
    }
}
