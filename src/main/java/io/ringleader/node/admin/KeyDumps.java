package io.ringleader.node.admin;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.session.KeyListSource;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Administration;
import io.ringleader.memcached.Replies;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.UnreadPages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Lists the keys of all partitions of which this node has a replica. A list is made in pieces: the next piece is made
 * only when the client has read the previous piece. Each partition is listed as it was at one moment, so a key that
 * exists all the time is listed exactly once. This moment is after all writes that were acknowledged before the list
 * began, see {@link CatchUp}. As in memcached, only one list is made at a time. So slow clients keep at most one
 * {@link SnapshotCapture} in memory.
 */
public final class KeyDumps {
    /**
     * How many backups may read a partition from this node at the same time. There is usually only one backup. But if
     * its machine loses the network, the backup counts for another hour, so this number is higher than 1.
     */
    public static final int BACKUPS_MAX = 8;

    private static final byte[] NOTHING = {};
    private static final int PIECE_BYTES = 32 << 10;

    private final Router router;
    private final StoreHost store;
    private final Loop clientLoop;
    private final Loop snapshotLoop;
    private KeyDump current;
    /** For each backup that is being read, the number of its partition. */
    private final List<Integer> backups = new ArrayList<>();

    public KeyDumps(Router router, StoreHost store, Loop clientLoop, Loop snapshotLoop) {
        this.router = router;
        this.store = store;
        this.clientLoop = clientLoop;
        this.snapshotLoop = snapshotLoop;
    }

    /** Writes the line of an item. Returns false if the list has no line for this item. */
    interface Line {
        /** @param expiresAtMillis Unix time, or {@link Item#NEVER} */
        boolean write(Item item, long expiresAtMillis, ByteWriter out);
    }

    /**
     * Begins a list. The caller reads it with {@link KeyDump#next} and ends it with {@link KeyDump#end}. Returns empty
     * if another list is being made.
     *
     * @param limit maximal number of lines
     */
    Optional<KeyListSource> begin(Line line, long limit) {
        if (current != null) {
            return Optional.empty();
        }
        current = new KeyDump(line, limit);
        return Optional.of(current);
    }

    /**
     * Returns the items of one partition, for a backup. Returns empty if {@link #BACKUPS_MAX} backups are reading this
     * partition, because each of them may keep old values of all its items in memory.
     */
    Optional<KeyListSource> backupOf(Administration.Backup backup) {
        Integer partition = backup.partition();
        if (Collections.frequency(backups, partition) == BACKUPS_MAX) {
            return Optional.empty();
        }
        backups.add(partition);
        return Optional.of(new PartitionDump(backup, store, clientLoop, snapshotLoop, () -> backups.remove(partition)));
    }

    /** The list of keys for one client. The snapshot loop makes the pieces, and owns the fields that it changes. */
    final class KeyDump implements KeyListSource {
        private final Line line;
        /** Only the client loop uses this field. */
        private boolean hasBegun;

        private long linesLeft;
        private int partition = -1;
        private SnapshotCapture captured;
        /** Items of the current partition; null when all of them are listed. */
        private CaptureItems items;

        private boolean ended;
        private boolean lacksMemory;

        private KeyDump(Line line, long limit) {
            this.line = line;
            linesLeft = limit;
        }

        /** Makes the next piece. Must not be called again before the taker has received this piece. */
        @Override
        public void next(KeyListSource.Taker taker) {
            if (hasBegun) {
                makePiece(taker);
            } else {
                hasBegun = true;
                CatchUp.begin(router, store, clientLoop, () -> makePiece(taker));
            }
        }

        private void makePiece(KeyListSource.Taker taker) {
            snapshotLoop.execute(() -> {
                if (lacksMemory) {
                    pass(taker, NOTHING, KeyListSource.NO_MEMORY);
                } else if (items != null) {
                    writePiece(taker);
                } else {
                    store.captureAfter(
                            partition,
                            true,
                            (next, capture) -> snapshotLoop.execute(() -> begin(next, capture, taker)),
                            () -> snapshotLoop.execute(this::endForMemory));
                }
            });
        }

        private void begin(int next, SnapshotCapture capture, KeyListSource.Taker taker) {
            if (capture == null) {
                pass(taker, NOTHING, Replies.END);
                return;
            }
            if (ended) {
                capture.release();
                return;
            }
            expect(captured == null, "a list holds at most one capture");
            expect(next > partition, "a list has each partition once");
            partition = next;
            captured = capture;
            items = new CaptureItems(capture, store.times.millis(next));
            writePiece(taker);
        }

        private void writePiece(KeyListSource.Taker taker) {
            try {
                byte[] lines = nextLines();
                pass(taker, lines, linesLeft == 0 ? Replies.END : null);
            } catch (UnreadPages.Revoked _) {
                pass(taker, NOTHING, KeyListSource.NO_MEMORY);
            }
        }

        private byte[] nextLines() {
            ByteWriter out = new ByteWriter();
            long aheadMillis = store.times.aheadOfWallMillis(partition);
            while (items != null && out.length() < Marks.size("bytes of a piece of a list of keys", 16, PIECE_BYTES)) {
                Item item = linesLeft == 0 ? null : items.next();
                if (item == null) {
                    release();
                } else if (line.write(item, item.expiresAtUnixMillis(aheadMillis), out)) {
                    linesLeft--;
                }
            }
            return out.toByteArray();
        }

        private void pass(KeyListSource.Taker taker, byte[] piece, byte[] end) {
            clientLoop.execute(() -> taker.accept(piece, end));
        }

        /** Releases the capture and forgets it, so that the memory of old versions is free. */
        private void release() {
            if (captured != null) {
                captured.release();
                captured = null;
                items = null;
            }
        }

        private void endForMemory() {
            lacksMemory = items != null;
            release();
        }

        /** Ends this list and releases its capture, so that another list can begin. */
        @Override
        public void end() {
            if (current == this) {
                current = null;
                snapshotLoop.execute(() -> {
                    ended = true;
                    release();
                });
            }
        }
    }
}
