package io.ringleader.node.link;

import io.ringleader.gateway.BatchCut;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;

/**
 * Limits the results that the partitions of this node remember for proxies. The raft loop cuts a batch before the first
 * command that has no room, and the proxy sends the remaining commands again.
 *
 * <ul>
 *   <li>Above the limit, a command has no room if it may return a large value. All other commands go on, so the large values
 *       of a dead proxy do not delay them.
 *   <li>Above twice the limit, a batch has room for only a KiB of results. Otherwise long batches of small commands could fill
 *       the heap. But its first command may still return a small value, until such small results alone exceed the limit.
 * </ul>
 */
final class ResultLimit {
    /** Above the limit, the store loop measures at this interval. Otherwise each batch of a proxy causes a measurement. */
    private static final long FULL_NANOS = 5 * Clock.NANOS_PER_MILLI;

    /** A session that has seen only small values lets a {@code gat} return half of this. */
    private static final int SMALL_VALUE_BYTES = 4 << 10;

    private static final int LEAST_ROOM_BYTES = 1 << 10;

    private final Loop storeLoop;
    private final StoreHost stores;
    private final long limitBytes;

    private volatile long measuredBytes;
    private volatile long measuredSmallBytes;
    private volatile boolean isMeasuring;

    ResultLimit(Loop storeLoop, StoreHost stores, long limitBytes) {
        this.storeLoop = storeLoop;
        this.stores = stores;
        this.limitBytes = limitBytes;
    }

    /** Returns the beginning of the batch whose results have room; it may have no command. */
    BatchRequest cut(BatchRequest write) {
        measureSoon();
        if (measuredBytes <= limitBytes) {
            return write;
        }
        long roomBytes = isOverfull() ? LEAST_ROOM_BYTES : Long.MAX_VALUE;
        int end = CommandBatch.HEADER_BYTES;
        CommandReader command = new CommandReader().reset(write.bytes(), end, write.bytes().length - end);
        for (int count = 0; command.next(); count++) {
            long valueBytes = BatchCut.returnsValue(command) ? command.valueLimit() : 0;
            roomBytes -= BatchCut.RESULT_BYTES + command.keyLength() + valueBytes;
            boolean hasRoom = roomBytes >= 0 || (count == 0 && measuredSmallBytes <= limitBytes);
            if (valueBytes > SMALL_VALUE_BYTES || !hasRoom) {
                return write.cutAfter(count, end);
            }
            end = command.position();
        }
        return write;
    }

    /** Returns whether the results exceed twice the limit. Then a run has no room, because it cannot be cut. */
    boolean isOverfull() {
        return measuredBytes > 2 * limitBytes;
    }

    void measureSoon() {
        if (!isMeasuring) {
            isMeasuring = true;
            storeLoop.execute(this::measure);
        }
    }

    private void measure() {
        long bytes = 0;
        long smallBytes = 0;
        for (PartitionStore store : stores.stores()) {
            bytes += store.memory().ofProxies().resultBytes();
            smallBytes += store.memory().ofProxies().smallResultBytes();
        }
        measuredBytes = bytes;
        measuredSmallBytes = smallBytes;
        if (bytes > limitBytes) {
            storeLoop.schedule(FULL_NANOS, this::measure);
        } else {
            isMeasuring = false;
        }
    }
}
