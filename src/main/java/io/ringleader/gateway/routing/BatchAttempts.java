package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.ServerIds;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The attempts to deliver one {@link Batch}. An attempt is one request to one node, and usually the first attempt succeeds. If an
 * attempt gets no result, the outcome of the batch is {@link #uncertain}. Other classes only read the fields.
 */
final class BatchAttempts {
    private static final long BACKOFF_MIN_NANOS = 5_000_000L;
    private static final long BACKOFF_MAX_NANOS = 100_000_000L;

    private final boolean write;

    int count;
    /** Whether the partition may have applied the batch, although this gateway got no result. */
    boolean uncertain;
    /** What went wrong in the last attempt. The client reads this text if the batch fails. */
    String lastError = "no answer yet";
    /** Whether the batch has waited for more than half of its time behind earlier batches. */
    private boolean beganLate;

    private long sentNanos;
    /** When the attempt began, or when the router last saw that its link is only slow. */
    private long waitingSinceNanos;

    private long retryNanos;

    /** The id of the request with which the batch was last sent; 0 if the router does not wait for a result. */
    long requestId;

    /**
     * The ids of earlier requests with the same bytes that have no result, see {@link InFlightRequests}. The value is the target if
     * the request went there directly and timed out; otherwise {@code ServerIds.NO_NODE}.
     */
    private final Map<Long, Integer> earlier = new HashMap<>();
    /** The value in {@link #earlier} of the request that was answered last. */
    int lateTarget;

    int target;
    /** Only for reads: whether the batch was sent to a {@linkplain DetourTable#nearReplica near replica}, not to the leader. */
    boolean atNearReplica;
    /** Whether a proxy has chosen the near replica, see {@link #isInZone}. */
    private boolean isOfProxy;
    /**
     * The node that passes the batch on to {@link #target}; {@code ServerIds.NO_NODE} if this gateway sends the batch
     * directly.
     */
    int via;
    /** Whether this attempt goes to an unreachable leader, through the node that has named this leader. */
    boolean followsHint;
    /** The relay of the next attempt if it {@link #followsHint}; otherwise {@code ServerIds.NO_NODE}. */
    int hintedRelay = ServerIds.NO_NODE;
    /** How many of the attempts went to a node that another node had named as the leader. */
    int hints;

    BatchAttempts(boolean write) {
        this.write = write;
    }

    // ---- send, and wait for the result

    void onStarted(boolean isLate) {
        beganLate = isLate;
    }

    void begin(long id, int node, int relay, long nowNanos) {
        expect(requestId == 0, "an attempt ends before the next attempt begins");
        require(!write || uncertain || earlier.isEmpty(), "an unanswered attempt has an unknown outcome");
        requestId = id;
        target = node;
        via = relay;
        followsHint = hintedRelay != ServerIds.NO_NODE;
        hintedRelay = ServerIds.NO_NODE;
        sentNanos = nowNanos;
        waitingSinceNanos = nowNanos;
        retryNanos = Long.MAX_VALUE;
        count++;
    }

    /** Called when a request has got a result. Returns whether it is the request of the present attempt. */
    boolean onResult(long id) {
        if (id != requestId) {
            lateTarget = earlier.getOrDefault(id, ServerIds.NO_NODE);
            earlier.remove(id);
            return false;
        }
        requestId = 0;
        return true;
    }

    /** Forgets all requests of the batch, and removes their ids from the set. */
    void endRequests(Set<Long> open) {
        if (!hasOpenRequest()) {
            return;
        }
        open.remove(requestId);
        requestId = 0;
        earlier.keySet().forEach(open::remove);
        earlier.clear();
    }

    boolean awaitsResult() {
        return requestId != 0;
    }

    boolean awaitsResultFrom(int node) {
        return awaitsResult() && node == firstHop();
    }

    boolean hasOpenRequest() {
        return requestId != 0 || !earlier.isEmpty();
    }

    long ageNanos(long nowNanos) {
        return nowNanos - sentNanos;
    }

    long waitedNanos(long nowNanos) {
        return nowNanos - waitingSinceNanos;
    }

    void restartWait(long nowNanos) {
        waitingSinceNanos = nowNanos;
    }

    /** Lets the rest of a long read count as a new batch, because no batch joins a batch that is being repeated. */
    void restartCount() {
        count = 0;
        hints = 0;
    }

    /** Whether the batch was sent only once, and waits for its result. */
    boolean isFirst() {
        return count == 1 && awaitsResult();
    }

    boolean isFirstAndDirect() {
        return isFirst() && via == ServerIds.NO_NODE;
    }

    // ---- an attempt fails

    /** Prepares another attempt. The partition may have applied the batch, or may still apply it. */
    void giveUp(String error) {
        expect(requestId != 0, "only an open attempt is given up");
        earlier.putIfAbsent(requestId, ServerIds.NO_NODE);
        requestId = 0;
        uncertain = true;
        lastError = error;
    }

    /** Like {@link #giveUp}, if the target may only be slow. */
    void timeOut(String error) {
        earlier.put(requestId, via == ServerIds.NO_NODE ? target : ServerIds.NO_NODE);
        giveUp(error);
    }

    void onError(String error) {
        lastError = error;
    }

    void onOutcomeUnknown() {
        uncertain = true;
    }

    /** Called when a result has shown that the remaining writes had no effect. */
    void onOutcomeKnown() {
        uncertain = false;
    }

    String reasonForTimeout() {
        return beganLate ? "earlier commands for it took too long (" + lastError + ")" : lastError;
    }

    /** Delays the next attempt. The delay doubles with each attempt. */
    void backOff(long nowNanos) {
        retryNanos = nowNanos + Math.min(BACKOFF_MAX_NANOS, BACKOFF_MIN_NANOS << Math.min(count, 10));
    }

    void backOffBriefly(long nowNanos) {
        retryNanos = nowNanos + BACKOFF_MIN_NANOS;
    }

    boolean isBackoffOver(long nowNanos) {
        return !awaitsResult() && nowNanos >= retryNanos;
    }

    // ---- the route, which LeaderSearch chooses

    /** Returns the node to which this gateway has sent the last request: the relay, or otherwise the target. */
    int firstHop() {
        return via == ServerIds.NO_NODE ? target : via;
    }

    /** Chooses the target of the next attempt. */
    void turnTo(int node) {
        atNearReplica = false;
        target = node;
    }

    /** Called when the target has named another node as the leader, and this gateway reaches that leader. */
    void redirectTo(int leader) {
        target = leader;
        hints++;
    }

    /** Called before an attempt that {@link #followsHint}. */
    void followHintVia(int relay) {
        hintedRelay = relay;
        hints++;
    }

    void setAtNearReplica(boolean isNear, boolean ofProxy) {
        expect(!isNear || !write, "only reads go to a near replica");
        atNearReplica = isNear;
        isOfProxy = ofProxy;
    }

    void leaveNearReplica() {
        atNearReplica = false;
    }

    /** Returns whether a proxy reads at a follower in its zone. */
    boolean isInZone() {
        return atNearReplica && isOfProxy;
    }
}
