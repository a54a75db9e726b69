package io.ringleader.node.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.session.KeyListSource;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Administration;
import io.ringleader.memcached.Replies;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.VisibleItems;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.Item;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Lists the keys of all partitions of which this node has a replica. A list is made in pieces: the next piece is made
 * only when the client has read the previous piece. A key that exists all the time is listed exactly once, see
 * {@link VisibleItems}. So a list needs no capture, and a slow client keeps no old items in memory. The list reflects all
 * writes that were acknowledged before it began, see {@link CatchUp}. As in memcached, only one list is made at a time.
 */
public final class KeyDumps {
    /**
     * How many backups may read a partition from this node at the same time. There is usually only one backup. But if
     * its machine loses the network, the backup counts for another hour, so this number is higher than 1.
     */
    public static final int BACKUPS_MAX = 8;

    private static final byte[] NOTHING = {};
    /** Ends a list in place of END, so no client takes a part of a partition for all its keys. */
    private static final byte[] REPLICA_GONE =
            "SERVER_ERROR this node has lost a replica while it listed its keys, ask again\r\n".getBytes(US_ASCII);
    // A piece ends with the shard in which it reaches about this size, or has looked at this many items.
    private static final int PIECE_BYTES = 32 << 10;
    private static final long PIECE_ITEMS = 4_096;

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

    /** The list of keys for one client. The store loop makes the pieces, and owns the fields that it changes. */
    final class KeyDump implements KeyListSource {
        private final Line line;
        /** Only the client loop uses this field. */
        private boolean hasBegun;

        private long linesLeft;
        // The next shard to read.
        private int partition;
        private int shard;

        private KeyDump(Line line, long limit) {
            this.line = line;
            linesLeft = limit;
        }

        @Override
        public void next(KeyListSource.Taker taker) {
            Runnable makePiece = () -> store.withStoreAfter(partition - 1, next -> {
                boolean isCutShort = shard > 0 && (next == null || next.partition() != partition);
                byte[] lines = next == null || isCutShort ? NOTHING : nextLines(next);
                byte[] end = isCutShort ? REPLICA_GONE : next == null || linesLeft == 0 ? Replies.END : null;
                clientLoop.execute(() -> taker.accept(lines, end));
            });
            if (hasBegun) {
                store.loop().execute(makePiece);
            } else {
                hasBegun = true;
                CatchUp.begin(router, store, clientLoop, makePiece);
            }
        }

        private byte[] nextLines(PartitionStore next) {
            partition = next.partition();
            ByteWriter out = new ByteWriter();
            long aheadMillis = store.times.aheadOfWallMillis(partition);
            VisibleItems items = next.visibleItems(store.times.millis(partition));
            int mostBytes = Marks.size("bytes of a piece of a list of keys", 16, PIECE_BYTES);
            long shards = Math.ceilDiv(VisibleItems.SHARDS * PIECE_ITEMS, Math.max(1, next.itemCount()));
            for (long end = Math.min(VisibleItems.SHARDS, shard + shards);
                    shard < end && out.length() < mostBytes;
                    shard++) {
                items.read(shard, item -> {
                    if (linesLeft > 0 && line.write(item, item.expiresAtUnixMillis(aheadMillis), out)) {
                        linesLeft--;
                    }
                });
            }
            partition += shard == VisibleItems.SHARDS ? 1 : 0;
            shard %= VisibleItems.SHARDS;
            return out.toByteArray();
        }

        /** Ends this list, so that another list can begin. */
        @Override
        public void end() {
            current = current == this ? null : current;
        }
    }
}
