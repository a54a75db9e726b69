package io.ringleader.store;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Regions;
import io.ringleader.store.command.ChannelIds;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets a partition apply each batch only once, even if a router repeats the batch. Each node and each proxy has a router.
 *
 * <p>A router sends its batches in <em>channels</em>, which §6.3 of the thesis calls client sessions. A channel has one
 * batch in flight, so this table needs only the {@link LastBatch} of each channel.
 *
 * <p>A router is two <em>senders</em>: one for plain writes, and one for the entries of transactions. Each sender has
 * {@link ChannelIds#CHANNELS} channels. They share one sequence of numbers, and their batches may be applied in any order.
 *
 * <p>A channel never expires, so the table recognises a copy however late it arrives. The table stays small because the ids of
 * routers are reused: a node keeps its id when it restarts, and a new proxy borrows the id of a vanished proxy. The new process
 * has a higher <em>incarnation</em>, which makes the batches of all earlier processes stale. Only the results of a channel can go
 * earlier, when an {@linkplain ProxyState.NextBatch empty batch} replaces them.
 */
public final class DuplicateTable {

    /**
     * A batch is stale if its sender has used a number that is at least this much higher. So a sender can fence off its
     * batches with an unknown outcome in all channels: it skips this many numbers.
     */
    public static final long FENCE = 1L << 32;

    private final SortedMap<Integer, LastBatch> byChannelId = new TreeMap<>();

    /** By sender: the newest batch of all its channels. */
    private final Map<Integer, LastBatch> newest = new HashMap<>();

    /** See {@link ProxyState#resultBytes}. */
    private long freeableBytes;

    /** See {@link ProxyState#smallResultBytes}. */
    private long smallBytes;

    private long heapBytes;

    /** Returns the remembered results if this is the last batch of the channel; otherwise null. */
    byte[] resultsOf(int channelId, long incarnation, long sequence) {
        LastBatch last = byChannelId.get(channelId);
        return last != null && last.incarnation() == incarnation && last.sequence() == sequence ? last.results() : null;
    }

    /** Returns whether the sender has given up this batch, because it has restarted or has sent a later batch. */
    boolean isStale(int channelId, long incarnation, long sequence) {
        LastBatch ofSender = newest.get(ChannelIds.senderOf(channelId));
        if (ofSender == null || incarnation != ofSender.incarnation()) {
            return ofSender != null && incarnation < ofSender.incarnation();
        }
        LastBatch last = byChannelId.get(channelId);
        boolean isReplaced = last != null && last.incarnation() == incarnation && sequence < last.sequence();
        return isReplaced || ofSender.sequence() - sequence >= FENCE;
    }

    void put(LastBatch lastBatch) {
        LastBatch last = byChannelId.put(lastBatch.channelId(), lastBatch);
        expect(last == null || isNewer(lastBatch, last), "the batches of a channel are applied once, and in order");
        expect(
                last == null || lastBatch.incarnation() >= incarnationOf(lastBatch.channelId()),
                "a restart ends all channels");
        newest.merge(ChannelIds.senderOf(lastBatch.channelId()), lastBatch, (a, b) -> isNewer(a, b) ? a : b);
        heapBytes += heapOf(lastBatch) - (last == null ? 0 : heapOf(last));
        freeableBytes += ProxyState.freeableBytes(lastBatch) - (last == null ? 0 : ProxyState.freeableBytes(last));
        smallBytes += ProxyState.smallBytes(lastBatch) - (last == null ? 0 : ProxyState.smallBytes(last));
    }

    private static boolean isNewer(LastBatch a, LastBatch b) {
        return a.incarnation() == b.incarnation() ? a.sequence() > b.sequence() : a.incarnation() > b.incarnation();
    }

    /** Returns the highest incarnation of the channel's sender; 0 if it has sent nothing yet. */
    long incarnationOf(int channelId) {
        LastBatch ofSender = newest.get(ChannelIds.senderOf(channelId));
        return ofSender == null ? 0 : ofSender.incarnation();
    }

    /** In ascending order of the ids of their channels. */
    Collection<LastBatch> all() {
        return byChannelId.values();
    }

    /** The few channels of nodes count only with their results. */
    private static long heapOf(LastBatch batch) {
        return Regions.of(batch.results().length)
                + (ChannelIds.mayBeProxy(ChannelIds.nodeOf(batch.channelId())) ? ProxyState.ENTRY_BYTES : 0);
    }

    long heapBytes() {
        return heapBytes;
    }

    long smallBytes() {
        return smallBytes;
    }

    long freeableBytes() {
        return freeableBytes;
    }

    /** Returns the lowest number after the last batch of a channel that is not stale. */
    ProxyState.NextBatch next(LastBatch last) {
        LastBatch ofSender = newest.get(ChannelIds.senderOf(last.channelId()));
        long afterLast = last.incarnation() == ofSender.incarnation() ? last.sequence() + 1 : 0;
        return new ProxyState.NextBatch(
                last.channelId(), ofSender.incarnation(), Math.max(afterLast, ofSender.sequence() - FENCE + 1));
    }
}
