package io.ringleader.node.apply;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.Notice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends the notices of this node's replicas to the coordinators. Only the store loop uses this class. */
final class NoticeSender {
    private final ResultSender sender;

    /** By gateway: the node that has passed its last entries of transactions to this node. This may be the gateway itself. */
    private final Map<Integer, Integer> waysBack = new HashMap<>();

    NoticeSender(ResultSender sender) {
        this.sender = sender;
    }

    void onRequest(BatchRequest request, int channelId) {
        if (ChannelIds.isOfTransactions(channelId) && request.commandCount() > 0) {
            waysBack.put(ChannelIds.nodeOf(channelId), request.from());
        }
    }

    void send(List<Notice> notices) {
        for (Notice notice : notices) {
            sender.sendResult(waysBack.getOrDefault(notice.gateway(), notice.gateway()), BatchResult.of(notice, 0));
        }
    }
}
