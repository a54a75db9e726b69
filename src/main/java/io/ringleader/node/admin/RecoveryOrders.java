package io.ringleader.node.admin;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RecoveryOrder;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.Replies;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Checks the steps that {@code ringleader recover} sends, and passes them to the raft loop. */
public record RecoveryOrders(ClusterConfig config, Loop clientLoop, Loop raftLoop, Receiver steps) {
    /** Takes a step on the raft loop, or says why it refuses the step. */
    public interface Receiver {
        void take(RecoveryOrder order, Runnable done, Consumer<String> refuse);
    }

    void begin(List<String> words, Consumer<byte[]> reply) {
        try {
            RecoveryOrder order = RecoveryOrder.read(words, config.name(), config.peerSecrets());
            Consumer<byte[]> send = line -> clientLoop.execute(() -> reply.accept(line));
            raftLoop.execute(() -> steps.take(order, () -> send.accept(Replies.OK), why -> send.accept(refusal(why))));
        } catch (IllegalArgumentException e) {
            reply.accept(refusal(e.getMessage()));
        }
    }

    private static byte[] refusal(String mistake) {
        return ("CLIENT_ERROR " + mistake + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
}
