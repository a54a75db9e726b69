package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.Relays;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives node 3 a new disk, while the other nodes reach it only through a slow relay. */
class SlowLinkIT {
    private static final int VALUE_BYTES = 100_000;
    private static final int PARTITIONS = ClusterConfig.DEFAULT_PARTITIONS;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @ParameterizedTest
    @CsvSource({"2000000, 120, false", "10000000, 240, false", "10000000, 120, true"})
    @Timeout(400)
    void aNewDiskIsFilledWithLittleMoreTrafficThanItsData(long bitsPerSecond, int items, boolean isOfLastRelease)
            throws Exception {
        Path jarOfNode3 = isOfLastRelease ? EarlierRelease.last().jar() : Processes.JAR;
        try (Relays relay = new Relays()) {
            List<ProcessNode> nodes = startWithNode3Behind(relay, jarOfNode3);
            ProcessNode refilled = nodes.get(2);
            try (SocketClient client = nodes.get(0).connect()) {
                for (int item = 0; item < items; item++) {
                    assertThat(client.set("large" + item, "v".repeat(VALUE_BYTES)))
                            .isEqualTo("STORED");
                }
                refilled.kill();
                Files.move(refilled.data, refilled.data.resolveSibling("lost"));
                long beforeBytes = relay.bytesToServers();
                long beganNanos = System.nanoTime();
                relay.limitTo(bitsPerSecond);
                refilled.start();

                AtomicInteger writes = new AtomicInteger();
                Await.until("node 3 votes everywhere", Duration.ofSeconds(300), () -> {
                    assertThat(client.set("small" + writes.incrementAndGet(), "v".repeat(100)))
                            .isEqualTo("STORED");
                    return votesEverywhere(refilled);
                });

                long dataBytes = (long) items * VALUE_BYTES;
                long passedBytes = relay.bytesToServers() - beforeBytes;
                System.out.printf(
                        "At %d bit/s, %d bytes have passed for %d bytes of data, in %d s with %d writes.%n",
                        bitsPerSecond,
                        passedBytes,
                        dataBytes,
                        Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                        writes.get());
                assertThat(passedBytes).isBetween(dataBytes, dataBytes * 3 / 2);
                if (!isOfLastRelease) {
                    assertThat(refilled.log()).doesNotContain("ringleader recover");
                }
            }
        }
    }

    /** The logs are short, so that the leaders have to send snapshots. */
    private List<ProcessNode> startWithNode3Behind(Relays relay, Path jarOfNode3) throws IOException {
        Path directory = processes.directory();
        Path file = directory.resolve("cluster.toml");
        List<ProcessNode> nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new ProcessNode(id, directory, file, processes))
                .toList();
        ClusterSetup setup = new ClusterSetup(Map.of(
                "cluster.name",
                "\"it\"",
                "limits.snapshot_log_bytes",
                64 << 10,
                "timeouts.command_timeout_millis",
                18_000));
        for (ProcessNode node : nodes) {
            InetSocketAddress peer = loopback(node.peerPort);
            InetSocketAddress dialled = node.id == 3 ? relay.add(loopback(Ports.free()), peer) : peer;
            setup.node(node.id, loopback(node.clientPort), dialled, node.data).and("peer_listen", peer);
        }
        setup.write(file);
        nodes.get(2).withJar(jarOfNode3);
        for (ProcessNode node : nodes) {
            node.start();
        }
        for (ProcessNode node : nodes) {
            Await.until(node + " votes everywhere", Duration.ofSeconds(60), () -> votesEverywhere(node));
        }
        return nodes;
    }

    private static boolean votesEverywhere(ProcessNode node) throws IOException {
        return Collections.frequency(node.stats("raft").values(), "voter") == PARTITIONS;
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }
}
