package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Random;

/**
 * Kills nodes of a healthy cluster at the worst moments of a restart. Only one node is down at a time, so the promise of
 * docs/guarantees.md holds. The clients of the caller check this promise.
 */
record Restarts(Scene scene, Ring ring, Random random) {
    /** A restarted node usually gets its first leadership back within this time. */
    private static final long RETURN_MILLIS = 6_500;

    private static final long STEP_MILLIS = 500;
    private static final long CONNECTED_MILLIS = 600;
    private static final long CAUGHT_UP_MILLIS = 10_000;

    /** Why a leader transfers its leadership. */
    enum Cause {
        RETURN,
        STOP,
        ORDER
    }

    /** The steps of a transfer (thesis §3.10). */
    enum Moment {
        BEGUN,
        TARGET_CAMPAIGNS,
        FIRST_VOTER_ASKED,
        TARGET_LEADS,
        FIRST_VOTER_FOLLOWS,
        TARGET_HAS_COMMITTED
    }

    enum Victim {
        SOURCE,
        TARGET
    }

    private record Transfer(int partition, int source, int target, long term) {}

    private SimCluster cluster() {
        return scene.cluster();
    }

    /** Strikes a few times. Returns whether a node was killed during a transfer. */
    boolean run() {
        boolean hasHit = false;
        for (Cause cause : List.of(pick(random, Cause.values()), Cause.ORDER, Cause.ORDER)) {
            // A node that stops is the one failure that the promise allows.
            Victim victim = cause == Cause.STOP ? Victim.SOURCE : pick(random, Victim.values());
            hasHit |= killInTransfer(cause, pick(random, Moment.values()), victim);
        }
        crashAgainAndAgain();
        return hasHit;
    }

    /** Kills a leader, and then each of its next processes while that process connects or catches up. */
    void crashAgainAndAgain() {
        int node = cluster().awaitLeaders().leaderOf(anyPartition());
        for (int crashes = 0; crashes < 5; crashes++) {
            restart(node, random.nextInt(pick(random, 1, 30, 300)));
            cluster().runMillis(random.nextInt(pick(random, 3, 10, 100, 600)));
        }
        awaitReturn(node);
    }

    /** Returns whether the transfer has reached the moment. Otherwise the victim is killed a little later. */
    boolean killInTransfer(Cause cause, Moment moment, Victim victim) {
        Transfer transfer = begin(cause);
        boolean isReached = cluster().world().runUntil(() -> hasReached(transfer, moment), STEP_MILLIS);
        // A few more events may pass, so that the kill also falls between two steps.
        long lastEvent = cluster().world().eventCount() + random.nextInt(pick(random, 1, 20));
        cluster().world().runUntil(() -> cluster().world().eventCount() >= lastEvent, 1);
        cluster().note("the " + victim + " of " + transfer + " is killed at " + moment);
        int node = victim == Victim.SOURCE ? transfer.source : transfer.target;
        restart(node, pick(random, 0, 100, 700, 700));
        awaitReturn(node);
        return isReached;
    }

    private Transfer begin(Cause cause) {
        int partition = anyPartition();
        if (cause == Cause.RETURN) {
            int preferred = ring.replicas(partition).get(0);
            restart(preferred, 100);
            awaitReturn(preferred);
            if (cluster().world().runUntil(() -> isTransferring(partition), RETURN_MILLIS)) {
                return transferOf(partition, preferred);
            }
        }
        int source = cluster().awaitLeaders().leaderOf(partition);
        List<Integer> others =
                ring.replicas(partition).stream().filter(node -> node != source).toList();
        int target = others.get(cause == Cause.STOP ? 0 : random.nextInt(others.size()));
        if (cause == Cause.STOP) {
            cluster().stop(source);
        } else {
            cluster().probe(source).transferLeadership(partition, target);
        }
        return transferOf(partition, target);
    }

    private Transfer transferOf(int partition, int target) {
        int source = cluster().leaderOf(partition);
        return new Transfer(partition, source, target, raft(source, partition).term());
    }

    private boolean isTransferring(int partition) {
        int leader = cluster().leaderOf(partition);
        return leader != 0 && raft(leader, partition).isTransferring();
    }

    private boolean hasReached(Transfer transfer, Moment moment) {
        Raft target = raft(transfer.target, transfer.partition);
        List<Raft> voters = ring.replicas(transfer.partition).stream()
                .filter(node -> node != transfer.target)
                .map(node -> raft(node, transfer.partition))
                .toList();
        return switch (moment) {
            case BEGUN -> isTransferring(transfer.partition);
            case TARGET_CAMPAIGNS -> target.term() > transfer.term;
            case FIRST_VOTER_ASKED -> voters.stream().anyMatch(voter -> voter.term() > transfer.term);
            case TARGET_LEADS -> target.isLeader();
            case FIRST_VOTER_FOLLOWS -> voters.stream().anyMatch(voter -> voter.leader() == target.id());
            case TARGET_HAS_COMMITTED -> target.isLeader() && target.isCaughtUp();
        };
    }

    /** Some peers miss the last messages of the process, because a reset discards the bytes in flight. */
    private void restart(int node, long downMillis) {
        for (int other : cluster().nodes()) {
            if (other != node && random.nextBoolean()) {
                cluster().world().reject(SimCluster.host(node), SimCluster.host(other), true);
                cluster().world().reject(SimCluster.host(node), SimCluster.host(other), false);
            }
        }
        cluster().kill(node);
        cluster().runMillis(downMillis);
        scene.start(node);
        scene.disturb("restart at a bad moment");
    }

    private void awaitReturn(int node) {
        cluster().runMillis(CONNECTED_MILLIS + cluster().options().lookUpsMillis());
        cluster().runUntil(() -> isCaughtUp(node), CAUGHT_UP_MILLIS, "node " + node + " has caught up");
        cluster().proxies().awaitLinks();
    }

    private boolean isCaughtUp(int node) {
        return cluster().rafts(node).values().stream().allMatch(Raft::isCaughtUp);
    }

    private int anyPartition() {
        return random.nextInt(ring.partitions());
    }

    private Raft raft(int node, int partition) {
        return cluster().rafts(node).get(partition);
    }
}
