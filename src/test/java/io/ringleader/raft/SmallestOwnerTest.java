package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs three replicas in one thread. Begin here if you want to use {@link Raft}. */
class SmallestOwnerTest {
    private final Deque<Message> network = new ArrayDeque<>();
    private final List<SmallestOwner> nodes = Stream.of(1L, 2L, 3L)
            .map(id -> new SmallestOwner(id, List.of(1L, 2L, 3L), network))
            .toList();

    private long nowNanos;
    private long cutOff = HardState.NOBODY;

    @Test
    void threeReplicasCommitACommand() {
        SmallestOwner leader = elected();

        leader.raft.propose("hello".getBytes(StandardCharsets.UTF_8));
        leader.endBurst(nowNanos);
        pass();
        pass();

        assertThat(nodes).allSatisfy(node -> assertThat(node.applied).containsExactly("hello"));
    }

    @Test
    void theLeaderServesARead() {
        SmallestOwner leader = elected();

        leader.raft.read(7, nowNanos);
        leader.endBurst(nowNanos);
        pass();

        assertThat(leader.reads).containsExactly(7L);
    }

    @Test
    void aFollowerThatHasMissedMegabytesCatchesUp() {
        SmallestOwner leader = elected();
        cutOff = leader.raft.id() % 3 + 1;
        for (int i = 0; i < 300; i++) {
            leader.raft.propose(new byte[10_000]);
            pass();
        }

        cutOff = HardState.NOBODY;
        for (int i = 0; i < 20; i++) {
            pass();
        }

        assertThat(nodes).allSatisfy(node -> assertThat(node.applied.size()).isEqualTo(300));
    }

    private SmallestOwner elected() {
        while (true) {
            for (SmallestOwner node : nodes) {
                if (node.raft.isLeader()) {
                    return node;
                }
            }
            pass();
        }
    }

    /** A heartbeat interval passes, and all messages arrive. */
    private void pass() {
        nowNanos += RaftConfig.defaults().heartbeatNanos();
        for (SmallestOwner node : nodes) {
            node.raft.tick(nowNanos);
            node.endBurst(nowNanos);
        }
        while (!network.isEmpty()) {
            Message next = network.poll();
            SmallestOwner target = nodes.get((int) next.to() - 1);
            if (next.from() != cutOff && next.to() != cutOff) {
                target.raft.receive(MessageCodec.decode(MessageCodec.encode(next)), nowNanos);
                target.endBurst(nowNanos);
            }
        }
    }
}
