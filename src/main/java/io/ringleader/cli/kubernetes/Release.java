package io.ringleader.cli.kubernetes;

import io.ringleader.cli.kubernetes.Observed.Machine;
import io.ringleader.cli.kubernetes.Observed.Phase;
import io.ringleader.cli.kubernetes.Observed.Pod;
import io.ringleader.cli.kubernetes.Observed.StatefulSet;
import io.ringleader.config.RingRecord;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads and writes the Kubernetes objects of one release of the chart. Each write names the version that was read.
 *
 * @param readsZones whether the controller has the right to read the labels of machines
 */
record Release(Api api, Names names, boolean readsZones, InstantSource clock) {
    private static final String CHECKSUM = "ringleader/values";
    private static final String FILE_REVISION = "ringleader/file-revision";
    private static final String CONTAINER = "ringleader";
    private static final String ZONE = "topology.kubernetes.io/zone";
    /** Kubernetes starts a crashing container about four times in this time. */
    private static final Duration TIME_TO_RESTART = Duration.ofMinutes(1);
    /** For a kubelet, a process that has run this long ends a crash loop. */
    private static final Duration STABLE_RUN = Duration.ofMinutes(10);
    /** Twice the longest pause that a kubelet makes between two starts. */
    private static final Duration TIME_WITHOUT_PROCESS = Duration.ofMinutes(10);

    /** The chart creates the Secret without content, so applying the chart again keeps the content. */
    record Secret(String version, Optional<NodeFile> file, String peerSecret) {
        /** Leaves out the secret, so that it does not get into a log. */
        @Override
        public String toString() {
            return "Secret[" + version + "]";
        }
    }

    StatefulSet statefulSet() throws IOException, InterruptedException {
        Tree set = api.get(statefulSetPath());
        Tree template = set.at("spec", "template");
        boolean isNoticed = set.number("status", "observedGeneration") == set.number("metadata", "generation");
        return new StatefulSet(
                set.text("metadata", "resourceVersion"),
                set.text("metadata", "annotations", CHECKSUM),
                (int) set.number("spec", "replicas"),
                (int) set.number("status", "replicas"),
                template.number("metadata", "annotations", FILE_REVISION),
                isNoticed ? set.text("status", "updateRevision") : "",
                memoryBytes(template));
    }

    void setPods(StatefulSet before, int size, long fileRevision) throws IOException, InterruptedException {
        Map<String, ?> metadata = Map.of("annotations", Map.of(FILE_REVISION, Long.toString(fileRevision)));
        Map<String, ?> spec = Map.of("replicas", size, "template", Map.of("metadata", metadata));
        patch(statefulSetPath(), before.version(), "spec", spec);
    }

    /** The Secret also has the parts of the file, because after a downgrade this release may be unable to parse it. */
    Secret secret() throws IOException, InterruptedException {
        Tree secret = api.get(path("secrets", names.release()));
        Function<String, byte[]> bytes = key -> Base64.getDecoder().decode(secret.text("data", key));
        Function<String, String> text = bytes.andThen(value -> new String(value, StandardCharsets.UTF_8));
        Optional<NodeFile> file = secret.has("data", "ring")
                ? Optional.of(new NodeFile(
                        text.apply("settings"),
                        Long.parseLong(text.apply("revision")),
                        RingRecord.decode(bytes.apply("ring"))))
                : Optional.empty();
        return new Secret(secret.text("metadata", "resourceVersion"), file, text.apply("peer-secret"));
    }

    void writeFile(Secret before, NodeFile file, String peerSecret) throws IOException, InterruptedException {
        Map<String, String> data = Map.of(
                "cluster.toml", base64(file.text(peerSecret)),
                "settings", base64(file.settings()),
                "revision", base64(Long.toString(file.revision())),
                "ring", Base64.getEncoder().encodeToString(file.ring().encode()),
                "peer-secret", base64(peerSecret));
        patch(path("secrets", names.release()), before.version(), "data", data);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    Optional<Pod> pod(int node) throws IOException, InterruptedException {
        Optional<Tree> found = api.find(path("pods", names.pod(node)));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Tree pod = found.get();
        return Optional.of(new Pod(
                node,
                pod.text("metadata", "uid"),
                pod.text("metadata", "resourceVersion"),
                pod.text("metadata", "labels", "controller-revision-hash"),
                phase(pod),
                isRestarting(pod, clock.instant()),
                pod.text("status", "podIP"),
                machine(pod.text("spec", "nodeName")),
                memoryBytes(pod)));
    }

    private static Phase phase(Tree pod) {
        Tree container = pod.at("status", "containerStatuses").where("name", CONTAINER);
        Tree ready = pod.at("status", "conditions").where("type", "Ready");
        if (pod.has("metadata", "deletionTimestamp")) {
            return Phase.TERMINATING;
        } else if (!container.has("state", "running")) {
            return Phase.WAITING;
        } else if (!container.text("started").equals("true")) {
            return Phase.STARTING;
        }
        return ready.text("status").equals("True") ? Phase.READY : Phase.UNREADY;
    }

    /**
     * A pod stops counting as restarting when its starts still fail a minute after the last change of its conditions, or
     * when no process starts at all, for example because its image is gone. The pod's status has all times of the past, so the
     * controller needs no memory.
     *
     * <p>"Ready" alone would count the downtime of a machine as failed starts: the control plane clears that condition when
     * the machine falls silent, but the kubelet changes the other conditions only after the reboot.
     */
    static boolean isRestarting(Tree pod, Instant now) {
        Tree container = pod.at("status", "containerStatuses").where("name", CONTAINER);
        Tree ended = container.at(container.has("state", "terminated") ? "state" : "lastState", "terminated");
        Optional<Instant> lastChange = pod.at("status", "conditions").elements().stream()
                .flatMap(condition -> time(new Tree(condition), "lastTransitionTime").stream())
                .max(Instant::compareTo);
        Instant lastEvent = Stream.concat(lastChange.stream(), time(ended, "finishedAt").stream())
                .max(Instant::compareTo)
                .orElse(now);
        if (!container.has("state", "running") && now.isAfter(lastEvent.plus(TIME_WITHOUT_PROCESS))) {
            return false;
        } else if (!ended.has("startedAt") || lastChange.isEmpty()) {
            return ended.has() || container.number("restartCount") > 0; // a rebooted machine may have lost the times
        }
        Instant end = Instant.parse(ended.text(ended.has("finishedAt") ? "finishedAt" : "startedAt"));
        // If a process could not start at all, containerd reports a start in 1970.
        Instant start = ended.text("startedAt").startsWith("1970") ? end : Instant.parse(ended.text("startedAt"));
        return start.isBefore(lastChange.get().plus(TIME_TO_RESTART)) || end.isAfter(start.plus(STABLE_RUN));
    }

    private static Optional<Instant> time(Tree parent, String name) {
        return Optional.of(parent.text(name)).filter(text -> !text.isEmpty()).map(Instant::parse);
    }

    private static long memoryBytes(Tree pod) {
        return pod.at("spec", "containers").where("name", CONTAINER).number("resources", "limits", "memory");
    }

    private Optional<Machine> machine(String name) throws IOException, InterruptedException {
        if (name.isEmpty()) {
            return Optional.empty();
        } else if (!readsZones) {
            return Optional.of(new Machine(name, ""));
        }
        return api.find("/api/v1/nodes/" + name)
                .map(found -> new Machine(name, found.text("metadata", "labels", ZONE)));
    }

    /** A page of a filtered list may be empty although later pages have machines. */
    boolean hasMachineOutside(String zone) throws IOException, InterruptedException {
        String list = "/api/v1/nodes?limit=1&labelSelector=" + ZONE + "," + ZONE + "!%3D" + zone;
        Tree page = api.get(list);
        while (page.at("items").elements().isEmpty()) {
            String token = page.text("metadata", "continue");
            if (token.isEmpty()) {
                return false;
            }
            page = api.get(list + "&continue=" + URLEncoder.encode(token, StandardCharsets.UTF_8));
        }
        return true;
    }

    void delete(Pod pod) throws IOException, InterruptedException {
        Map<String, ?> unchanged = Map.of("uid", pod.uid(), "resourceVersion", pod.version());
        api.write("DELETE", path("pods", names.pod(pod.node())), Map.of("preconditions", unchanged));
    }

    void evict(Pod pod) throws IOException, InterruptedException {
        String name = names.pod(pod.node());
        Map<String, ?> eviction = Map.ofEntries(
                Map.entry("apiVersion", "policy/v1"),
                Map.entry("kind", "Eviction"),
                Map.entry("metadata", Map.of("name", name)),
                Map.entry("deleteOptions", Map.of("preconditions", Map.of("uid", pod.uid()))));
        api.write("POST", path("pods", name) + "/eviction", eviction);
    }

    private void patch(String path, String version, String part, Map<String, ?> content)
            throws IOException, InterruptedException {
        api.write("PATCH", path, Map.of("metadata", Map.of("resourceVersion", version), part, content));
    }

    private String statefulSetPath() {
        return "/apis/apps/v1/namespaces/" + names.namespace() + "/statefulsets/" + names.release();
    }

    private String path(String kind, String name) {
        return "/api/v1/namespaces/" + names.namespace() + "/" + kind + "/" + name;
    }
}
