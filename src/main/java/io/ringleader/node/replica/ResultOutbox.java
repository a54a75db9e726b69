package io.ringleader.node.replica;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.LoopRef;
import io.ringleader.node.apply.ResultSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the results of a burst of tasks, and sends them together. Each loop that answers requests has its own
 * object.
 */
public final class ResultOutbox implements ResultSender {
    private final int self;
    private final LoopRef<Router> router;
    private final LoopRef<PeerSender> others;
    private List<BatchResult> toRouter = new ArrayList<>();
    private Map<Integer, List<BatchResult>> toOthers = new TreeMap<>();

    public ResultOutbox(int self, LoopRef<Router> router, LoopRef<PeerSender> others) {
        this.self = self;
        this.router = router;
        this.others = others;
    }

    @Override
    public void sendResult(int node, BatchResult result) {
        if (node == self) {
            toRouter.add(result);
        } else {
            toOthers.computeIfAbsent(node, _ -> new ArrayList<>()).add(result);
        }
    }

    @Override
    public void flush() {
        if (!toRouter.isEmpty()) {
            List<BatchResult> collected = toRouter;
            toRouter = new ArrayList<>();
            router.run(own -> collected.forEach(own::onBatchResult));
        }
        if (!toOthers.isEmpty()) {
            Map<Integer, List<BatchResult>> collected = toOthers;
            toOthers = new TreeMap<>();
            others.run(nodes -> collected.forEach((node, list) -> list.forEach(each -> nodes.send(node, each))));
        }
    }

    @Override
    public void afterDelivery(Runnable task) {
        others.run(nodes -> router.run(own -> task.run()));
    }
}
