package io.ringleader.node.link;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.link.LinkFrames;
import io.ringleader.store.command.ChannelIds;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Claims memory for the requests of all proxies until their results arrive. Replicas drop some requests without a result, so
 * a claim also ends when the proxy's router would repeat the request.
 */
final class OpenRequests {
    /** About how much heap a request takes, apart from its bytes. */
    static final int REQUEST_BYTES = 1 << 10;

    /** A channel has one batch in flight. Its copies are limited, because each copy may get large remembered results. */
    private static final int COPIES_MAX = 3;

    private record Id(int proxy, long request) {}

    /** All reads count as the channel with the id 0. */
    private record Channel(int proxy, int partition, int id) {}

    private record Open(Channel channel, Budget.Claim claim, long sinceNanos) {}

    private final Budget budget;
    private final Map<Id, Open> oldestFirst = new LinkedHashMap<>();
    private final Map<Channel, Integer> counts = new HashMap<>();

    OpenRequests(Budget budget) {
        this.budget = budget;
    }

    /** Returns false if the request has no room. */
    boolean add(BatchRequest request, long resultBytes, long nowNanos) {
        Id id = new Id(request.from(), request.id());
        Channel channel = new Channel(request.from(), request.partition(), request.channelId());
        int most = request.write() ? COPIES_MAX : COPIES_MAX * ChannelIds.CHANNELS;
        // A long write has a claim of its own until it counts as an uncommitted entry.
        int length = request.write() && request.bytes().length > LinkFrames.SHORT_BYTES ? 0 : request.bytes().length;
        long bytes = REQUEST_BYTES + length + resultBytes;
        Budget.Claim claim = budget.claim();
        if (oldestFirst.containsKey(id)
                || counts.getOrDefault(channel, 0) == most
                || !(claim.growNow(Math.min(bytes, budget.size().reserveBytes()), request.partition())
                        || claim.growIfSpare(bytes))) {
            return false;
        }
        oldestFirst.put(id, new Open(channel, claim, nowNanos));
        counts.merge(channel, 1, Integer::sum);
        return true;
    }

    /** Returns false for writes, and for a request that is forgotten. */
    boolean isOfReads(int proxy, long requestId) {
        Open open = oldestFirst.get(new Id(proxy, requestId));
        return open != null && open.channel.id == 0;
    }

    void remove(int proxy, long requestId) {
        Open open = oldestFirst.remove(new Id(proxy, requestId));
        if (open == null) {
            return;
        }
        open.claim.release();
        counts.compute(open.channel, (channel, count) -> count == 1 ? null : count - 1);
    }

    void removeOlderThan(long nanos) {
        oldestFirst.entrySet().stream()
                .takeWhile(each -> each.getValue().sinceNanos - nanos < 0)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(id -> remove(id.proxy, id.request));
        expect(!isEmpty() || counts.isEmpty(), "no channel counts a request that has ended");
    }

    boolean isEmpty() {
        return oldestFirst.isEmpty();
    }
}
