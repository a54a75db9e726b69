package io.ringleader.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes that size themselves keep their items outside the heap, and reuse the blocks. Each value follows from its key and its
 * length, so a client notices a block that was reused too early.
 *
 * <p>{@code -Ddirect.rounds=9 -Ddirect.mib=256} makes the run longer and larger. With {@code -Ddirect.earlier=false}, node 3 runs this
 * release, too.
 */
@Timeout(900)
class DirectMemoryIT {
    private static final int ROUNDS = Integer.getInteger("direct.rounds", 1);
    private static final long MEMORY_MIB = Long.getLong("direct.mib", 32);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int DURABLE_KEYS = 10;
    private static final int LARGEST_BITS = 20;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final String noise = noise();
    private final AtomicLong writtenBytes = new AtomicLong();
    /** The lengths of the durable values whose last write was acknowledged. */
    private final Map<String, Integer> durable = new ConcurrentHashMap<>();

    private static String noise() {
        byte[] bytes = new byte[2 << LARGEST_BITS];
        new Random(1).nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private String valueOf(String key, int length) {
        int from = Math.floorMod(key.hashCode() * 7_919 + length, 1 << LARGEST_BITS);
        return noise.substring(from, from + length);
    }

    private void check(String key, String value) {
        assertThat(value.equals(valueOf(key, value.length())))
                .as("the %d bytes of %s", value.length(), key)
                .isTrue();
    }

    @Test
    void valuesSurviveKillsSnapshotsEvictionsSlowReadersAndBackups() throws Exception {
        ProcessCluster cluster = new ProcessCluster(
                processes,
                Map.of(
                        "cluster.partitions",
                        4,
                        "limits.memory_bytes",
                        MEMORY_MIB << 20,
                        "limits.snapshot_log_bytes",
                        1 << 20,
                        "cache.prefixes",
                        "[\"cached\"]"));
        cluster.nodes.forEach(ProcessNode::withLauncher);
        if (Boolean.parseBoolean(System.getProperty("direct.earlier", "true"))) {
            cluster.node(3).withJar(EarlierRelease.jar("dc3a17da")).withHeapMiB(256 + 2 * (int) MEMORY_MIB);
        }
        cluster.start();
        try (Workers workers = new Workers()) {
            cluster.nodes.forEach(node -> workers.start(() -> work(node, workers)));
            for (int round = 0; round < ROUNDS; round++) {
                ProcessNode victim = cluster.node(1 + round % 3);
                readSlowlyWhileDown(victim, cluster.node(1 + (round + 1) % 3), workers);
                checkBackup(cluster);
                Await.until(
                        victim + " gets a snapshot",
                        PATIENCE,
                        () -> victim.log().contains("received the snapshot"));
                cluster.awaitReady();
            }
            workers.join();
        }
        cluster.awaitEqualReplicas();

        assertThat(cluster.node(2).stats("").get("evictions")).isNotEqualTo("0");
        assertThat(cluster.node(2).log()).contains("outside the heap");
        assertThat(cluster.logs()).doesNotContain("This rule is broken");
        try (SocketClient client = cluster.node(1).connect()) {
            for (String key : durable.keySet()) {
                read(client, key);
            }
        }
        requireMemoryReturns(cluster.node(2));
    }

    /** Keeps answers and a list of keys unread, while clients replace all cached items. */
    private void readSlowlyWhileDown(ProcessNode victim, ProcessNode other, Workers workers) throws IOException {
        awaitWrites(MEMORY_MIB, workers);
        try (SocketClient slow = other.connect();
                SocketClient lister = other.connect();
                SocketClient writer = other.connect()) {
            Await.until(
                    "a large value is stored",
                    PATIENCE,
                    () -> writer.set("slow", valueOf("slow", 1 << LARGEST_BITS)).equals("STORED"));
            slow.send("get slow\r\n".repeat(8));
            lister.send("lru_crawler metadump all\r\n");
            victim.kill();
            writer.set("slow", valueOf("slow", 900_000));
            awaitWrites(3 * MEMORY_MIB, workers);
            for (int i = 0; i < 8; i++) {
                check("slow", slow.values().get("slow"));
            }
        }
        victim.start();
    }

    private void awaitWrites(long mib, Workers workers) {
        long goalBytes = writtenBytes.get() + (mib << 20);
        Await.until("clients write " + mib + " MiB", PATIENCE, () -> {
            workers.requireNoFailure();
            return writtenBytes.get() >= goalBytes;
        });
    }

    private void checkBackup(ProcessCluster cluster) throws IOException {
        Path file = processes.directory().resolve("items.backup");
        processes
                .ringleader("backup", "--config", cluster.config(), "--out", file.toString())
                .with(0);
        try (InputStream in = Files.newInputStream(file)) {
            BackupReader.Summary summary = BackupReader.read(
                    in, item -> check(new String(item.key(), ISO_8859_1), new String(item.value(), ISO_8859_1)));
            assertThat(summary.items()).isGreaterThan(DURABLE_KEYS);
        }
    }

    private void requireMemoryReturns(ProcessNode node) throws IOException {
        long fullMiB = statusMiB(node, "VmRSS");
        try (SocketClient client = node.connect()) {
            assertThat(client.command("flush_all")).isEqualTo("OK");
        }
        Await.until(
                "the empty node returns memory",
                Duration.ofMinutes(1),
                () -> statusMiB(node, "VmRSS") < fullMiB - MEMORY_MIB / 3);
        System.out.println("With " + MEMORY_MIB + " MiB of items, " + node + " took at most " + statusMiB(node, "VmHWM")
                + " MiB.");
    }

    private static long statusMiB(ProcessNode node, String name) throws IOException {
        String status = Files.readString(Path.of("/proc/" + node.pid() + "/status"));
        return Long.parseLong(status.replaceFirst("(?s).*" + name + ":\\s*(\\d+).*", "$1")) >> 10;
    }

    private void work(ProcessNode node, Workers workers) {
        Random random = new Random(node.id);
        Await.until(
                "the work ends",
                PATIENCE.multipliedBy(4L * ROUNDS),
                () -> { // connects again after a kill
                    try (SocketClient client = node.connect()) {
                        while (!workers.isStopping()) {
                            String key = random.nextInt(8) == 0
                                    ? "durable" + node.id + "." + random.nextInt(DURABLE_KEYS)
                                    : "cached" + random.nextInt(50 * (int) MEMORY_MIB);
                            read(client, key);
                            write(
                                    client,
                                    key,
                                    1
                                            + random.nextInt(1
                                                    << (random.nextBoolean() ? 16 : random.nextInt(LARGEST_BITS + 1))));
                        }
                    }
                    return true;
                });
    }

    private void read(SocketClient client, String key) throws IOException {
        Optional<String> value = client.get(key);
        value.ifPresent(found -> check(key, found));
        if (durable.containsKey(key)) {
            assertThat(value.map(String::length)).as(key).contains(durable.get(key));
        }
    }

    private void write(SocketClient client, String key, int length) throws IOException {
        durable.remove(key);
        if (client.set(key, valueOf(key, length)).equals("STORED")) {
            writtenBytes.addAndGet(length);
            if (key.startsWith("durable")) {
                durable.put(key, length);
            }
        }
    }
}
