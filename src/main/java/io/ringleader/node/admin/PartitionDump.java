package io.ringleader.node.admin;

import io.ringleader.gateway.session.KeyListSource;
import io.ringleader.gateway.transaction.TransactionHolds;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Administration;
import io.ringleader.memcached.Replies;
import io.ringleader.node.apply.AwaitedHolds;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.persist.SnapshotWriting;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemRecord;
import io.ringleader.store.item.KeyRecord;
import io.ringleader.store.item.UnreadPages;
import java.nio.charset.StandardCharsets;

/**
 * Sends all items of one partition for a backup, as they were when the backup requested them, or at the moment that the request
 * awaits. The items are sent in pieces: the next piece is made only when the client has read the previous piece. Items that are overwritten in the
 * meantime stay in memory until their page is sent, see {@link UnreadPages}.
 */
final class PartitionDump implements KeyListSource {
    private static final byte[] NOTHING = {};
    /** Ends a backup in place of END, so no client takes it for complete. */
    private static final byte[] NO_MEMORY = line("SERVER_ERROR " + UnreadPages.Revoked.ANSWER);

    private static final int PIECE_BYTES = 256 << 10;
    private static final int CATCH_UP_BYTES = 2 * SnapshotWriting.PIECE_BYTES;
    private static final int ALL_CATCH_UP_BYTES = 16 * CATCH_UP_BYTES;
    private static final long FLUSH_SPREAD_MILLIS = 1_000L * TransactionHolds.FLUSH_SPREAD_SECONDS;

    private record Piece(byte[] bytes, byte[] end) {}

    private final int partition;
    private final int holder;
    private final boolean onlyKeys;
    private final boolean isOfState;
    private final boolean needsOrder;
    private final StatePieces state = new StatePieces();
    private final Administration.Cached cached;
    /** Null if the items are captured at once. */
    private final AwaitedHolds.Waiter waiter;

    private final StoreHost store;
    private final Loop storeLoop;
    private final Loop clientLoop;
    private final Loop snapshotLoop;
    private final Runnable onEnd;

    // Only the snapshot loop uses these fields.
    private boolean isRequested;
    /** Waits for the first line. */
    private Taker asking;
    /** The first line or the refusal, until a taker has it. */
    private Piece first;

    private boolean hasPassedFirst;
    private SnapshotCapture capture;
    private CaptureItems items;
    private boolean ended;
    private boolean lacksMemory;

    /** @param onEnd called on the client loop when the backup needs no more items */
    PartitionDump(Administration.Backup backup, StoreHost store, Loop clientLoop, Loop snapshotLoop, Runnable onEnd) {
        partition = backup.partition();
        holder = backup.holder();
        onlyKeys = backup.onlyKeys();
        isOfState = backup.isOfState();
        needsOrder = backup.needsOrder();
        cached = backup.cached();
        waiter = backup.awaitsMoment() ? new AwaitedHolds.Waiter(partition, holder, this::capture) : null;
        this.store = store;
        storeLoop = store.loop();
        this.clientLoop = clientLoop;
        this.snapshotLoop = snapshotLoop;
        this.onEnd = onEnd;
    }

    /**
     * Makes the next piece. The first piece is a line that describes the partition. The items of the partition are
     * captured before this line is sent. So the backup contains no writes that begin after the client has received the
     * line. If the request awaits a moment, the line {@code WAITING} comes before all that.
     */
    @Override
    public void next(Taker taker) {
        snapshotLoop.execute(() -> {
            if (!isRequested && waiter != null) {
                storeLoop.execute(() -> awaitMoment(taker));
            } else if (!hasPassedFirst) {
                asking = taker;
                passFirst();
                if (!isRequested) {
                    storeLoop.execute(() -> store.inheritance.whenWhole(partition, this::capture));
                }
            } else if (lacksMemory) {
                pass(taker, NOTHING, NO_MEMORY);
            } else {
                try {
                    writePiece(taker);
                } catch (UnreadPages.Revoked _) {
                    pass(taker, NOTHING, NO_MEMORY);
                }
            }
            isRequested = true;
        });
    }

    /** Runs on the store loop. */
    private void awaitMoment(Taker taker) {
        if (store.shows(partition)) {
            store.awaitedHolds.add(waiter);
            store.inheritance.whenWhole(partition, () -> pass(taker, line("WAITING"), null));
        } else {
            pass(taker, NOTHING, noReplica());
        }
    }

    /** Runs on the store loop. */
    private void capture() {
        SnapshotCapture captured =
                store.captureForReader(partition, !needsOrder, cached != Administration.Cached.NEEDED, () -> {
                    state.release();
                    snapshotLoop.execute(this::endForMemory);
                });
        if (captured != null && isOfState) {
            state.begin(captured);
        }
        snapshotLoop.execute(() -> {
            first = begin(captured);
            passFirst();
        });
    }

    private void passFirst() {
        if (asking != null && first != null) {
            hasPassedFirst = true;
            pass(asking, first.bytes, first.end);
        }
    }

    private void endForMemory() {
        lacksMemory = capture != null;
        release();
    }

    /** Releases the capture and forgets it, so that the memory of old versions is free. */
    private void release() {
        if (capture != null) {
            capture.release();
            capture = null;
            items = null;
            state.release();
        }
    }

    /** Keeps the capture if the backup may use it. Returns the first line or the refusal. */
    private Piece begin(SnapshotCapture captured) {
        if (captured == null) {
            return new Piece(NOTHING, noReplica());
        }
        // A backup sends each partition a hold, which prevents new transactions. A
        // replica that has applied the hold has also applied all writes that were acknowledged before the hold. A
        // replica without the hold may lack some of these writes, so the backup must not use it. The backup must not
        // use a replica, either, if the replica does not know yet how the last transactions have ended.
        if (ended || !(isOfState || captured.isHeldBy(holder))) {
            captured.release();
            return new Piece(NOTHING, line("SERVER_ERROR transactions are not held in partition " + partition));
        }
        if (waiter != null && store.partitions > 1 && mayBeHalfFlushed(captured)) {
            Marks.reached("a backup meets a flush");
            captured.release();
            return new Piece(NOTHING, line("SERVER_ERROR a flush_all is emptying the partitions"));
        }
        capture = captured;
        if (isOfState) {
            return new Piece(line("STATE " + store.times.aheadOfWallMillis(partition)), null);
        }
        if (cached == Administration.Cached.OMITTED && captured.hasCache()) {
            captured.pages.omitCached();
        }
        // CaptureItems skips the items that had expired at the time of the capture or at the given time. Pass 0, so
        // that only the time of the capture matters.
        items = new CaptureItems(captured, 0);
        String text = "PARTITION " + partition + " " + captured.appliedIndex() + " " + captured.itemCount();
        return new Piece(line(text + " " + captured.lastCas()), null);
    }

    /**
     * Returns whether a {@code flush_all} may have emptied only some partitions at the moment of a backup. The backup then tries
     * again. A flush with little or no delay succeeds only if each partition keeps its hold until all partitions have the flush.
     * After that, the partitions that are not empty yet refuse the backup, because their flush is due soon.
     */
    private static boolean mayBeHalfFlushed(SnapshotCapture captured) {
        return captured.hasHold(TransactionHolds::mayBeOfFlush) || captured.isFlushDueWithin(FLUSH_SPREAD_MILLIS);
    }

    private byte[] noReplica() {
        return line("SERVER_ERROR this node has no replica of partition " + partition);
    }

    private static byte[] line(String text) {
        return (text + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    private void pass(Taker taker, byte[] piece, byte[] end) {
        clientLoop.execute(() -> taker.accept(piece, end));
    }

    private static int pieceBytes() {
        return Marks.size("bytes of a piece of a backup", 64, PIECE_BYTES);
    }

    private int itemPieceBytes() {
        long catchUpBytes = catchUpBytes(capture.pages.costBytes(), store.heap.reserveBytes(), store.partitions);
        return catchUpBytes > PIECE_BYTES ? (int) catchUpBytes : pieceBytes();
    }

    /**
     * Returns how large a piece of a lagging backup may be. A backup and a snapshot write their pieces in turn, and clients may write
     * as fast as the snapshot. So a backup catches up only if its pieces are larger than the snapshot's pieces.
     *
     * <p>No budget counts a piece, so a piece is limited to half of the reserve. Each partition may have one piece that waits for the
     * reader, so the partitions share {@link #ALL_CATCH_UP_BYTES}.
     *
     * @param lagBytes the memory of overwritten pages that only this backup still needs
     */
    static long catchUpBytes(long lagBytes, long reserveBytes, int partitions) {
        long mostBytes = Math.min(CATCH_UP_BYTES, ALL_CATCH_UP_BYTES / partitions);
        return Math.min(Math.min(lagBytes, reserveBytes) / 2, mostBytes);
    }

    private void writePiece(Taker taker) {
        if (isOfState) {
            byte[] piece = state.next(pieceBytes());
            pass(taker, piece, piece.length == 0 ? Replies.END : null);
            return;
        }
        ByteWriter records = new ByteWriter();
        long aheadMillis = store.times.aheadOfWallMillis(partition);
        Item item = null;
        int wantedBytes = itemPieceBytes();
        while (records.length() < wantedBytes && (item = items.next()) != null) {
            if (onlyKeys) {
                KeyRecord.write(item, aheadMillis, records);
            } else {
                ItemRecord.write(item, aheadMillis, records);
            }
        }
        ByteWriter out = new ByteWriter(records.length() + 32);
        if (records.length() > 0) {
            ItemLines.text("ITEMS " + records.length() + "\r\n", out);
            out.putBytes(records.array(), 0, records.length());
            ItemLines.text("\r\n", out);
        }
        if (item == null && capture.pages.omitsCached()) {
            ItemLines.text("OMITTED\r\n", out);
        }
        pass(taker, out.toByteArray(), item == null ? Replies.END : null);
    }

    @Override
    public void end() {
        onEnd.run();
        snapshotLoop.execute(() -> {
            ended = true;
            release();
            if (waiter != null) {
                storeLoop.execute(() -> store.awaitedHolds.remove(waiter));
            }
        });
    }
}
