package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.BatchRequest;
import java.util.HashMap;
import java.util.Map;

/**
 * The requests of the router that may still get a result. If a batch gets no result in time, the router sends it again
 * with a new id. A late result of an earlier request counts, too. Suppose each sync of the leader's disk takes two
 * seconds: the router repeats the batch after one second, and the result of the first request comes first.
 */
final class InFlightRequests {
    private final Map<Long, Batch> batches = new HashMap<>();
    private long nextId;

    InFlightRequests(long incarnation) {
        nextId = BatchRequest.firstId(incarnation);
    }

    /** Returns the id for the next request of the batch. */
    long begin(Batch batch) {
        expect(!isAudited() || batch.queue.inFlight.contains(batch), "only a batch in flight is sent");
        long id = batch.attempts.isInZone() ? BatchRequest.idInZone(nextId) : nextId;
        nextId++;
        batches.put(id, batch);
        return id;
    }

    /** Returns the batch that is answered; null if it has ended. */
    Batch answered(long id) {
        Batch batch = batches.remove(id);
        require(
                !isAudited() || batch == null || batch.queue.inFlight.contains(batch),
                "only a batch in flight has open requests");
        return batch;
    }

    boolean isFor(long id, int partition) {
        Batch batch = batches.get(id);
        return batch != null && batch.partition() == partition && !BatchRequest.isInZone(id);
    }

    /** From now on, no result of a request with the present bytes of the batch counts. */
    void end(Batch batch) {
        batch.attempts.endRequests(batches.keySet());
    }

    int size() {
        return batches.size();
    }
}
