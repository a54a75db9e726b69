package io.ringleader.raft;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Tries to make an old leader serve a stale read. The leader loses contact to its followers, one after the other, and
 * some of them restart. At a random moment, the leader also pauses. Clients send it reads all the time, even when there
 * is a new leader. Old replies of followers arrive late.
 */
final class OutlivedLeader {
    private final RaftCluster cluster;
    private final Random random;
    private final RaftNode old;
    private final Consumer<RaftNode> read;
    /** The time at which the leader loses contact to each follower, by the id of the follower. */
    private final Map<Integer, Long> lostAt = new TreeMap<>();

    OutlivedLeader(RaftCluster cluster, Random random, RaftNode old, Consumer<RaftNode> read) {
        this.cluster = cluster;
        this.random = random;
        this.old = old;
        this.read = read;
    }

    void run(long stepNanos) {
        cluster.nodes().stream()
                .filter(node -> node != old)
                .forEach(node -> lostAt.put(node.id, cluster.now() + random.nextLong(Settings.TIMEOUT_MAX)));
        long stillAt = cluster.now() + random.nextLong(2 * Settings.TIMEOUT_MAX);
        long end = cluster.now() + 3 * Settings.TIMEOUT_MAX;
        while (cluster.now() < end) {
            cluster.advance(stepNanos);
            lose();
            for (RaftNode node : cluster.nodes()) {
                if (node != old || cluster.now() < stillAt) {
                    cluster.tick(node.id);
                }
            }
            cluster.settleWhatIsDeliverable();
            boolean otherLeads = cluster.leaders().stream().anyMatch(node -> node != old);
            if (otherLeads && random.nextBoolean()) {
                cluster.network.inFlight().stream()
                        .filter(message -> message.to() == old.id)
                        .findFirst()
                        .ifPresent(cluster::deliver);
            }
            read.accept(old);
        }
    }

    private void lose() {
        lostAt.entrySet().removeIf(lost -> {
            boolean now = cluster.now() >= lost.getValue();
            if (now) {
                cluster.network.clog(lost.getKey(), old.id);
                // In half of the cases, the messages of the leader are late, too. In the other half, the follower
                // receives them in time, and only its answers are late.
                if (random.nextBoolean()) {
                    cluster.network.clog(old.id, lost.getKey());
                }
                if (random.nextBoolean()) {
                    cluster.crash(lost.getKey());
                    cluster.start(lost.getKey());
                }
            }
            return now;
        });
    }
}
