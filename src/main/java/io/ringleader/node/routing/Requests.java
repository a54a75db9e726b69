package io.ringleader.node.routing;

import io.ringleader.node.BatchRequest;
import java.util.HashMap;
import java.util.Map;

/**
 * The requests of the router that may still get a result. If a batch gets no result in time, the router sends it again
 * with a new id. A late result of an earlier request counts, too. Suppose each sync of the leader's disk takes two
 * seconds: the router repeats the batch after one second, and the result of the first request comes first.
 */
final class Requests {
    private final Map<Long, Batch> batches = new HashMap<>();
    private long nextId;

    Requests(long incarnation) {
        nextId = BatchRequest.firstId(incarnation);
    }

    /** Gives the batch the id of its next request. */
    void begin(Batch batch) {
        batch.requestId = nextId++;
        batches.put(batch.requestId, batch);
    }

    /** Returns the batch that is answered; null if it has ended. */
    Batch answered(long id) {
        return batches.remove(id);
    }

    /** Prepares another request for the batch. The partition may have applied the batch, or may still apply it. */
    void giveUp(Batch batch, String lastError) {
        batch.earlierIds.add(batch.requestId);
        batch.requestId = 0;
        batch.uncertain = true;
        batch.lastError = lastError;
    }

    /** From now on, no result of a request with the present bytes of the batch counts. */
    void end(Batch batch) {
        batches.remove(batch.requestId);
        batch.requestId = 0;
        batch.earlierIds.forEach(batches::remove);
        batch.earlierIds.clear();
    }

    int size() {
        return batches.size();
    }
}
