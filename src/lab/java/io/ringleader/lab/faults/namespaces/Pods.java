package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.Commands;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the manifest {@code deploy/kubernetes/ringleader.yaml} without Kubernetes. Each pod is a process in a network
 * namespace, with the command, the probes, the names and the times of the manifest. A pod that starts again has a new
 * address and its old disk. One thread changes the pods, and any thread may read their state.
 */
public final class Pods implements AutoCloseable {
    private static final Path MANIFEST = Path.of("deploy/kubernetes/ringleader.yaml");
    private static final Duration PATIENCE = Duration.ofSeconds(600);
    /** When a pod is no longer ready, it still receives new clients for this time. */
    private static final long ENDPOINTS_LATE_NANOS = 2_000_000_000L;

    private static final int PROBE_MILLIS = 5_000;

    private final String manifest;
    private final Path directory;
    private final Network network = new Network(List.of());
    private final Map<Integer, Pod> pods = new ConcurrentSkipListMap<>();
    private final Map<String, Path> hosts = new TreeMap<>();
    private int started;

    /** A container, and its probes. */
    private final class Pod {
        final int ordinal;
        /** The number of its network namespace. */
        final int number;

        final String address;
        final Process process;
        private final Thread probes = Thread.ofPlatform().daemon().unstarted(this::probe);
        private volatile boolean isReady;
        private volatile long unreadyNanos = System.nanoTime() - ENDPOINTS_LATE_NANOS;

        Pod(int ordinal, int number, Process process) {
            this.ordinal = ordinal;
            this.number = number;
            address = network.host(number);
            this.process = process;
            probes.start();
        }

        /** The readiness probe begins when the startup probe has succeeded. */
        private void probe() {
            while (process.isAlive() && !Thread.interrupted() && !succeeds("startupProbe")) {
                LockSupport.parkNanos(seconds("startupProbe:.*?periodSeconds"));
            }
            while (process.isAlive() && !Thread.interrupted()) {
                setReady(succeeds("readinessProbe"));
                LockSupport.parkNanos(seconds("readinessProbe:.*?periodSeconds"));
            }
            setReady(false);
        }

        private boolean succeeds(String probe) {
            try {
                URI uri = URI.create("http://" + address + ":13211" + found(probe + ":.*?path: (\\S+),"));
                HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
                connection.setConnectTimeout(PROBE_MILLIS);
                connection.setReadTimeout(PROBE_MILLIS);
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } catch (IOException _) {
                return false;
            }
        }

        private synchronized void setReady(boolean ready) {
            if (isReady && !ready) {
                unreadyNanos = System.nanoTime();
            }
            isReady = ready;
        }

        boolean isSentClients() {
            return isReady || System.nanoTime() - unreadyNanos < ENDPOINTS_LATE_NANOS;
        }

        /**
         * Ends the pod like {@code kubectl delete pod}. The Service stops sending clients while the container still
         * runs.
         */
        void terminate() throws IOException, InterruptedException {
            probes.interrupt();
            probes.join();
            setReady(false);
            LockSupport.parkNanos(seconds("preStop:.*?\"sleep\", \"")); // the command of the manifest only sleeps
            process.toHandle().destroy();
            if (!process.waitFor(seconds("terminationGracePeriodSeconds"), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly();
                throw new IOException("Pod " + ordinal + " did not end within its grace period.");
            }
        }
    }

    /** @throws UnavailableException if this machine or user cannot do it */
    public Pods() throws IOException {
        manifest = Files.readString(MANIFEST).replace("NAME ME", "pods").replace("CHANGE ME", "0123456789abcdef");
        directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "namespaces").toAbsolutePath()), "pods");
    }

    private String found(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(manifest)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(MANIFEST + " has no " + pattern))
                .group(1);
    }

    private long seconds(String before) {
        return TimeUnit.SECONDS.toNanos(Integer.parseInt(found(before + "\\D*?(\\d+)")));
    }

    /** The configuration in the Secret. */
    public String configuration() {
        return found("cluster.toml: \\|\n(.*?)\n---").stripIndent();
    }

    /** Returns the addresses to which the Service sends new clients. */
    public List<InetSocketAddress> endpoints() {
        return pods.values().stream()
                .filter(Pod::isSentClients)
                .map(pod -> new InetSocketAddress(pod.address, NamespaceNode.CLIENT_PORT))
                .toList();
    }

    /** Starts pods, all at once as the manifest says. */
    public void start(int from, int to, String configuration) throws IOException {
        if (!found("podManagementPolicy: (\\w+)").equals("Parallel")) {
            throw new IllegalStateException("The manifest starts one pod after the other.");
        }
        for (int ordinal = from; ordinal < to; ordinal++) {
            start(ordinal, configuration);
        }
    }

    private void start(int ordinal, String configuration) throws IOException {
        int number = ++started;
        network.add(number);
        Path own = Files.createDirectories(directory.resolve("ringleader-" + ordinal));
        Files.writeString(own.resolve("cluster.toml"), configuration.replace("/var/lib/ringleader", own.toString()));
        String namespace = network.namespace(number);
        Path names = Files.createDirectories(Path.of("/etc/netns", namespace)).resolve("hosts");
        hosts.put(namespace, names);
        Files.writeString(names, "");
        String command = found("args: \\[\"(.*?)\"]\n").replace("/etc/ringleader", own.toString());
        Map<String, String> environment = Map.of(
                "HOSTNAME",
                "ringleader-" + ordinal,
                "PATH",
                Path.of("bin").toAbsolutePath() + ":" + System.getenv("PATH"),
                "RINGLEADER_JAVA_OPTS",
                "-Xmx300m");
        Process process = Children.start(
                List.of("ip", "netns", "exec", namespace, "sh", "-c", command), environment, log(ordinal));
        pods.put(ordinal, new Pod(ordinal, number, process));
        publishNames();
    }

    public Path log(int ordinal) {
        return directory.resolve("ringleader-" + ordinal + ".log");
    }

    /**
     * Writes the names of the headless Service for all pods. A pod has its name even before it is ready, because of
     * publishNotReadyAddresses.
     */
    private void publishNames() throws IOException {
        found("(publishNotReadyAddresses: true)");
        String lines = pods.values().stream()
                .map(pod -> pod.address + " ringleader-" + pod.ordinal + ".ringleader\n")
                .collect(Collectors.joining());
        for (Path file : hosts.values()) {
            Files.writeString(file, lines); // keeps the file, which is mounted as /etc/hosts
        }
    }

    public void awaitReady() {
        Await.until("all pods are ready", PATIENCE, () -> pods.values().stream().allMatch(pod -> pod.isReady));
    }

    /**
     * Replaces the pods one after the other, beginning with the last. After each new pod, waits until it has been ready
     * for a while.
     */
    public void update(String configuration) throws IOException, InterruptedException {
        for (int ordinal :
                new ArrayList<>(pods.keySet()).stream().sorted((a, b) -> b - a).toList()) {
            evict(ordinal);
            start(ordinal, configuration);
            awaitReady();
            LockSupport.parkNanos(seconds("minReadySeconds"));
        }
    }

    /** Whether the PodDisruptionBudget allows another pod to stop. */
    public boolean mayEvict() {
        long away = pods.values().stream().filter(pod -> !pod.isReady).count();
        return away < Integer.parseInt(found("maxUnavailable: (\\d+)"));
    }

    private void evict(int ordinal) throws IOException, InterruptedException {
        if (!mayEvict()) {
            throw new IOException("Another pod is not ready, so pod " + ordinal + " has to stay.");
        }
        pods.get(ordinal).terminate();
        pods.remove(ordinal);
        publishNames();
    }

    /** Ends pods for good, all at once as the manifest says. */
    public void scaleDown(int to) throws IOException, InterruptedException {
        for (Pod pod : List.copyOf(pods.values())) {
            if (pod.ordinal >= to) {
                pod.terminate();
                pods.remove(pod.ordinal);
                publishNames();
            }
        }
    }

    /** The power fails. When it returns, all pods start again with their disks and with new addresses. */
    public void failAll(String configuration) throws IOException {
        pods.values().forEach(pod -> pod.process.destroyForcibly());
        int all = pods.size();
        pods.clear();
        start(0, all, configuration);
    }

    /** Runs {@code ringleader apply --wait} in a pod, as the head of the manifest says. */
    public String apply(int ordinal, String configuration) throws IOException {
        Path file = directory.resolve("ringleader-" + ordinal).resolve("cluster.toml");
        Files.writeString(
                file,
                configuration.replace("/var/lib/ringleader", file.getParent().toString()));
        String command = found("exec (?:-i )?ringleader-" + ordinal + " -- ringleader (apply \\S+)");
        String program = Path.of("bin/ringleader").toAbsolutePath().toString();
        String namespace = network.namespace(pods.get(ordinal).number);
        return Commands.words("ip netns exec " + namespace + " " + program + " " + command + " " + file);
    }

    @Override
    public void close() throws IOException {
        network.close();
        for (Path file : hosts.values()) {
            NamespaceCluster.delete(file.getParent());
        }
        NamespaceCluster.delete(directory);
    }
}
