package io.ringleader.gateway.routing;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/**
 * Knows the leader of each partition, and chooses the node that gets the next copy of a batch. This class sends nothing.
 * It returns a target if the router should send the batch at once. Otherwise it notes a target and a backoff in the
 * batch, and the router's timer sends the batch later. {@link DetourTable} knows how to reach the target.
 */
public final class LeaderSearch {
    private static final OptionalInt NOT_NOW = OptionalInt.empty();

    private final int self;
    private final DetourTable routes;
    private final PartitionQueues queues;
    private final Clock clock;
    private final RouterSettings settings;
    private final RoundTripTimes roundTrips;
    private final List<ClusterListener> listeners = new ArrayList<>();

    /**
     * By partition: the leader, as far as this gateway knows; {@code ServerIds.NO_NODE} if this gateway knows no leader.
     */
    private final int[] leaders;
    /** The partitions that this node leads. Late messages of other nodes may change {@link #leaders}, but not this. */
    private final BitSet led = new BitSet();

    LeaderSearch(int self, DetourTable routes, PartitionQueues queues, Clock clock, RouterSettings settings) {
        this.self = self;
        this.routes = routes;
        this.queues = queues;
        this.clock = clock;
        this.settings = settings;
        roundTrips = new RoundTripTimes(settings.zoneAttemptNanos());
        leaders = new int[routes.ring().partitions()];
    }

    // ---- who leads

    /** Adds a listener. Called before the loops run. */
    public void inform(ClusterListener listener) {
        listeners.add(listener);
    }

    /** Whether this node leads the partition, as far as it knows. */
    public boolean isLeading(int partition) {
        return led.get(partition);
    }

    void setLeading(int partition, boolean isLeading) {
        led.set(partition, isLeading);
    }

    /** Notes the leader that a node has named. The message may be late, and another node may lead now. */
    void setLeader(int partition, int leader) {
        listeners.forEach(listener -> listener.onLeader(partition, leader));
        if (leader == ServerIds.NO_NODE && leaders[partition] != ServerIds.NO_NODE) {
            routes.onLeaderForgotten(partition, leaders[partition]);
        }
        leaders[partition] = leader;
    }

    /**
     * Returns whether this gateway reaches neither a majority of the replicas nor a leader. A proxy behind a tunnel may have
     * only a link to the leader.
     */
    boolean lacksMajority(int partition) {
        IntPredicate isReached = node -> routes.reaches(node) || routes.via(node) != ServerIds.NO_NODE;
        List<Integer> replicas = routes.ring().replicas(partition);
        boolean hasLeader = leaders[partition] != ServerIds.NO_NODE && isReached.test(leaders[partition]);
        return !hasLeader && 2 * replicas.stream().filter(isReached::test).count() <= replicas.size();
    }

    /** Called when the last target has served the batch. Later batches take the same way. */
    void onServed(Batch batch) {
        BatchAttempts attempts = batch.attempts;
        long nowNanos = clock.monotonicNanos();
        long tookNanos = attempts.ageNanos(nowNanos);
        if (!attempts.atNearReplica) {
            leaders[batch.partition()] = attempts.target;
            if (routes.hasZoneOfProxy() && !batch.aside.isDeferred) { // a wait for a lock is no round trip
                roundTrips.onServed(attempts.target, tookNanos);
            }
        }
        if (tookNanos >= settings.attemptNanos() / 2) {
            restartWaits(attempts.firstHop(), tookNanos, nowNanos); // only later requests can be queued behind it
        }
        if (attempts.via != ServerIds.NO_NODE) {
            routes.foundDetour(attempts.target, attempts.via);
        }
    }

    // ---- where a batch goes

    /** Writes go to the leader. Reads go to a nearer replica if there is one. */
    int firstTarget(Batch batch) {
        int near = routes.nearReplica(batch, leaders[batch.partition()]);
        batch.attempts.setAtNearReplica(near != ServerIds.NO_NODE, routes.hasZoneOfProxy());
        return batch.attempts.atNearReplica ? near : leaderOrCandidate(batch);
    }

    /** Prefers the known leader. After a change of the ring, a search among the ring's nodes could take seconds. */
    private int leaderOrCandidate(Batch batch) {
        int leader = leaders[batch.partition()];
        return leader != ServerIds.NO_NODE && routes.checkReach(batch, leader) ? leader : routes.nextCandidate(batch);
    }

    /** Returns the target that was chosen before the backoff, unless it has become unreachable. */
    int targetAfterBackoff(Batch batch) {
        return routes.checkReach(batch, batch.attempts.target) ? batch.attempts.target : routes.nextCandidate(batch);
    }

    boolean isResultOverdue(Batch batch, long nowNanos) {
        long maxNanos = batch.attempts.isInZone()
                ? roundTrips.followerWaitNanos(leaders[batch.partition()])
                : settings.attemptNanos(batch.bytes.length);
        return batch.attempts.awaitsResult() && batch.attempts.waitedNanos(nowNanos) >= maxNanos;
    }

    /** Called repeatedly while one message of the node is arriving slowly. Results may be in it, or behind it. */
    public void onSlowMessage(int node) {
        restartWaits(node, Long.MAX_VALUE, clock.monotonicNanos());
    }

    /**
     * Restarts the wait of the attempts up to this age, because their link makes progress, as TCP does (RFC 6298 §5.3). Suppose
     * a result needs 3 s on a slow link: if the router asked again each second, the copies would delay all later results.
     */
    private void restartWaits(int node, long ageMaxNanos, long nowNanos) {
        for (PartitionQueue queue : queues) {
            for (Batch batch : queue.inFlight) {
                if (batch.attempts.awaitsResultFrom(node) && batch.attempts.ageNanos(nowNanos) <= ageMaxNanos) {
                    batch.attempts.restartWait(nowNanos);
                }
            }
        }
    }

    /** Gives up the attempt that got no result in time, and chooses another node. */
    OptionalInt targetAfterTimeout(Batch batch) {
        batch.attempts.timeOut("node " + batch.attempts.target + " does not answer");
        if (batch.attempts.atNearReplica) {
            routes.avoided.onNearReplicaFailed(batch);
            return leaveNearReplica(batch, leaders[batch.partition()]);
        }
        routes.missed(batch);
        return OptionalInt.of(routes.nextCandidate(batch));
    }

    /** Gives up the attempt at the old leader. Changes nothing if the batch needs no new leader, or cannot reach it. */
    OptionalInt targetAfterElection(Batch batch, int leader) {
        BatchAttempts attempts = batch.attempts;
        boolean isAtRightNode = attempts.atNearReplica || (attempts.awaitsResult() && attempts.target == leader);
        if (isAtRightNode || !routes.checkReach(batch, leader)) {
            return NOT_NOW;
        }
        if (attempts.awaitsResult()) {
            attempts.giveUp("node " + attempts.target + " leads no more");
        }
        return OptionalInt.of(leader);
    }

    /**
     * Called if an earlier copy gets the answer BUSY. If that copy has timed out, its target probably leads and is only slow,
     * so writes return there. Suppose a starved leader refuses every second write after its pauses: a search among the
     * followers would cost seconds each time. Reads stay where they are, because a follower that lags also answers BUSY.
     */
    OptionalInt targetAfterLateBusy(Batch batch) {
        int busy = batch.attempts.lateTarget;
        if (busy == ServerIds.NO_NODE || !batch.queue.write || clock.monotonicNanos() - batch.deadlineNanos >= 0) {
            return NOT_NOW;
        }
        routes.avoided.onReached(batch, busy);
        OptionalInt target = targetAfterElection(batch, busy);
        batch.attempts.onError("node " + busy + " is busy, or was paused");
        return target;
    }

    /** Called after NOT_LEADER or LOST, and after each refusal in a proxy's zone. The result may name the leader. */
    OptionalInt targetAfterRefusal(Batch batch, BatchResult result) {
        BatchAttempts attempts = batch.attempts;
        if (attempts.atNearReplica) {
            return onRefusalOfNearReplica(batch, result);
        }
        if (result.status() == BatchResult.Status.LOST) {
            attempts.onOutcomeUnknown();
        }
        attempts.onError("node " + attempts.target + " does not lead");
        int named = result.leader();
        if (named != ServerIds.NO_NODE && !routes.checkReach(batch, named)) {
            return relayTo(batch, named);
        } else if (named != ServerIds.NO_NODE && named != attempts.target) {
            return redirectTo(batch, named);
        }
        tryAnotherLater(batch);
        return NOT_NOW;
    }

    private OptionalInt redirectTo(Batch batch, int leader) {
        leaders[batch.partition()] = leader;
        batch.attempts.redirectTo(leader);
        if (batch.attempts.count == 1) {
            return OptionalInt.of(leader);
        }
        // Suppose two nodes name each other as the leader: without a pause, the batch would go back and forth.
        batch.attempts.backOffBriefly(clock.monotonicNanos());
        return NOT_NOW;
    }

    /**
     * Called when this gateway cannot reach the leader. The node that has named the leader may reach it, so that node
     * should pass the batch on. If that node was itself reached through a relay, the relay searches for a way.
     */
    private OptionalInt relayTo(Batch batch, int leader) {
        BatchAttempts attempts = batch.attempts;
        if (attempts.target == self || attempts.target == leader || attempts.followsHint) {
            tryAnotherLater(batch);
            return NOT_NOW;
        }
        attempts.followHintVia(attempts.firstHop());
        return OptionalInt.of(leader);
    }

    void onUnreachable(Batch batch) {
        batch.attempts.onError("node " + batch.attempts.target + " is unreachable");
        routes.missed(batch);
        tryAnotherLater(batch);
    }

    private void tryAnotherLater(Batch batch) {
        if (leaders[batch.partition()] == batch.attempts.target) {
            leaders[batch.partition()] = ServerIds.NO_NODE;
        }
        batch.attempts.turnTo(leaderOrCandidate(batch));
        batch.attempts.backOff(clock.monotonicNanos());
    }

    // ---- reads that a near replica has not served

    private OptionalInt onRefusalOfNearReplica(Batch batch, BatchResult result) {
        batch.attempts.onError("the replica of node " + batch.attempts.target + " cannot serve reads now");
        boolean namesLeader = result.leader() != ServerIds.NO_NODE;
        // If only an item is due to expire, the replica can still serve other reads.
        boolean isItemDue = result.status() == BatchResult.Status.LOST && namesLeader;
        if (!isItemDue) {
            routes.avoided.onNearReplicaFailed(batch);
        }
        // Suppose the near replica is new and still empty: it names no leader, although this router may know one.
        return leaveNearReplica(batch, namesLeader ? result.leader() : leaders[batch.partition()]);
    }

    private OptionalInt leaveNearReplica(Batch batch, int leader) {
        batch.attempts.leaveNearReplica();
        if (leader != ServerIds.NO_NODE && routes.checkReach(batch, leader)) {
            leaders[batch.partition()] = leader;
            return OptionalInt.of(leader);
        }
        tryAnotherLater(batch);
        return NOT_NOW;
    }

    // ---- connections to other nodes

    /** See {@link ClusterListener#onIncarnation}. */
    public void onIncarnation(int node, long incarnation) {
        listeners.forEach(listener -> listener.onIncarnation(node, incarnation));
    }

    /** Called when the connection to another node was lost. Requests and results may have been lost with it. */
    public void onPeerDown(int node) {
        giveUpOn(node, "the connection to node " + node + " was lost");
    }

    /**
     * Called when another node can be reached again, or has fallen silent. The router does not wait for the results of
     * a silent node: if that node was a leader, another node may soon be elected.
     */
    public void onReach(int node, boolean reached) {
        if (!reached) {
            giveUpOn(node, "node " + node + " is silent");
            return;
        }
        routes.reached(node);
        for (PartitionQueue queue : queues) {
            for (Batch batch : queue.inFlight) {
                routes.avoided.onReached(batch, node);
                // Suppose the node got the request, but had no connection back: it has dropped the result.
                if (batch.attempts.awaitsResultFrom(node)) {
                    batch.attempts.giveUp("node " + node + " could not answer");
                    batch.attempts.backOff(clock.monotonicNanos());
                }
            }
        }
    }

    private void giveUpOn(int node, String error) {
        routes.lost(node);
        for (PartitionQueue queue : queues) {
            if (leaders[queue.partition] == node && routes.via(node) == ServerIds.NO_NODE) {
                leaders[queue.partition] = ServerIds.NO_NODE;
            }
            for (Batch batch : queue.inFlight) {
                if (batch.attempts.awaitsResultFrom(node)) {
                    batch.attempts.timeOut(error);
                    routes.missed(batch);
                    tryAnotherLater(batch);
                }
            }
        }
    }
}
