package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The real partitions without Raft, so that a test decides what is in the log, and which replies are lost. */
final class LocalPartitions implements Router.Network {
    static final List<Node> NODES = nodes(5);

    private final Partition[] partitions =
            Stream.generate(Partition::new).limit(Ring.PARTITIONS).toArray(Partition[]::new);
    private long logIndex;

    static List<Node> nodes(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Node(id, InetAddress.getLoopbackAddress(), 0))
                .toList();
    }

    /** Returns the router of node 1. */
    static Router router(Router.Network network) {
        return new Router(new Ring(NODES), NODES.get(0), network, Timer.REAL, Duration.ofMinutes(1));
    }

    static CompletableFuture<String> lost() {
        return CompletableFuture.failedFuture(new IOException("The test has lost this message."));
    }

    @Override
    public CompletableFuture<String> send(Node node, Request request) {
        return CompletableFuture.completedFuture(execute(request));
    }

    synchronized String execute(Request request) {
        Partition partition = partitions[request.command().partition()];
        if (request.command().isRead()) {
            return new String(partition.query(request.encode()), ISO_8859_1);
        }
        partition.beforeApply(++logIndex);
        return new String(partition.apply(request.encode()), ISO_8859_1);
    }

    synchronized void restartFromSnapshots() {
        try {
            for (int number = 0; number < partitions.length; number++) {
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                partitions[number].save(snapshot);
                partitions[number] = new Partition();
                partitions[number].load(new ByteArrayInputStream(snapshot.toByteArray()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
