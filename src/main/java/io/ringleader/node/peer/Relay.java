package io.ringleader.node.peer;

import io.ringleader.net.Peers;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.BatchResult;
import io.ringleader.node.Servers;
import io.ringleader.node.apply.ResultSender;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.routing.Router;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends the requests of this node's router to the replicas of this node or to other nodes. Also passes on the requests
 * of other nodes. Suppose node 1 cannot reach node 2. Then node 1 sends its requests for node 2 to this node, which
 * passes them on to node 2 and returns the results.
 *
 * <p>This class remembers which requests it has passed on, so that it can return the results. For each partition, a
 * router has three queues, and each queue waits for the result of its newest request only. So when a newer request
 * arrives, this class forgets the older request of the same queue. There are at most nodes × partitions × 3 requests to
 * remember.
 */
public final class Relay implements Router.Sender {
    /**
     * When this class passes on a request of another node, it gives the request a new id. This bit marks the new ids.
     * It is the sign bit, so the new ids are negative. The ids from this node's router are positive.
     */
    private static final long OWN_IDS = Long.MIN_VALUE;

    private record Source(int from, int partition, boolean write, boolean ofTransactions) {}

    private record Passed(Source source, long requestId) {}

    private final int self;
    private final Peers peers;
    private final Outbox outbox;
    private final RaftHost replicas;
    private final ResultSender resultSender;
    private final Map<Long, Passed> passed = new HashMap<>();
    private final Map<Source, Long> newest = new HashMap<>();
    private long nextId;

    /**
     * @param firstId the first new id for a request of another node, still without the sign bit; see
     *     {@link BatchRequest#firstId}
     */
    public Relay(int self, long firstId, Peers peers, Outbox outbox, RaftHost replicas, ResultSender resultSender) {
        this.self = self;
        this.peers = peers;
        this.outbox = outbox;
        this.replicas = replicas;
        this.resultSender = resultSender;
        nextId = OWN_IDS | firstId;
    }

    @Override
    public void send(int target, int via, BatchRequest request) {
        if (target == self) {
            replicas.onRequest(request);
        } else if (via != Servers.NO_NODE && peers.isConnected(via)) {
            outbox.sendRelayed(via, target, request);
        } else if (via == Servers.NO_NODE && peers.isConnected(target)) {
            outbox.send(target, request);
        } else {
            resultSender.sendResult(self, BatchResult.failed(request.id(), BatchResult.Status.UNREACHABLE));
        }
    }

    /** Sends a request of another node to the target. */
    void pass(int target, BatchRequest request) {
        if (!peers.isReached(target)) {
            outbox.send(request.from(), BatchResult.failed(request.id(), BatchResult.Status.UNREACHABLE));
            return;
        }
        Source source = new Source(request.from(), request.partition(), request.write(), request.isOfTransactions());
        long id = nextId++;
        Long older = newest.put(source, id);
        if (older != null) {
            passed.remove(older);
        }
        passed.put(id, new Passed(source, request.id()));
        outbox.send(
                target,
                new BatchRequest(
                        self, id, request.partition(), request.write(), request.commandCount(), request.bytes()));
    }

    /**
     * Called when another node has answered a request. Passes the result on to the node whose router has sent the
     * request: this node or another one.
     */
    void onBatchResult(BatchResult result) {
        if (result.requestId() >= 0) {
            resultSender.sendResult(self, result);
            return;
        }
        Passed request = passed.remove(result.requestId());
        if (request != null) {
            newest.remove(request.source);
            outbox.send(request.source.from, result.to(request.requestId));
        }
    }
}
