package io.ringleader.node.session;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RecoveryOrder;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.Replies;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Checks the steps that {@code ringleader recover} sends, and passes them to the raft loop.
 *
 * @param steps takes a step on the raft loop, and then reports why it has refused the step; an empty text if it has not
 */
public record RecoveryOrders(
        ClusterConfig config, Loop clientLoop, Loop raftLoop, BiConsumer<RecoveryOrder, Consumer<String>> steps) {
    void begin(List<String> words, Consumer<byte[]> reply) {
        try {
            RecoveryOrder order = RecoveryOrder.read(words, config.name(), config.peerSecrets());
            raftLoop.execute(() ->
                    steps.accept(order, mistake -> clientLoop.execute(() -> reply.accept(line(mistake)))));
        } catch (IllegalArgumentException e) {
            reply.accept(line(e.getMessage()));
        }
    }

    private static byte[] line(String mistake) {
        return mistake.isEmpty()
                ? Replies.OK
                : ("CLIENT_ERROR " + mistake + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
}
