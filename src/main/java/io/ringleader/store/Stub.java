package io.ringleader.store;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.ring.Partitioning;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.SnapshotInput;
import io.ringleader.store.command.SnapshotSource;
import io.ringleader.store.item.Split;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The first snapshot of a child. It has no items, but stands for the child's {@link Split.Share} of its final parent. Its sums
 * identify this share, so a child never begins with other items. See "Stub" in store/README.md.
 *
 * @param ringVersion the version of the ring after the repartition, which names the directory with the parent's files
 * @param lastCas the highest cas id of all parents, so that no child gives a cas id that any item has ever had
 */
public record Stub(
        int partition,
        int parent,
        Partitioning next,
        long ringVersion,
        long lastCas,
        long items,
        long bytes,
        long fingerprint) {
    private static final long MAGIC = 0x52494E4753545542L; // "RINGSTUB"
    private static final short FORMAT = 1;
    private static final int FIELD_BYTES = 3 * Integer.BYTES + 1 + 5 * Long.BYTES;

    /** Returns the stub for one child of a final parent. First counts the items that the parent has not counted yet. */
    public static Stub of(PartitionStore parent, int child, Partitioning next, long ringVersion, long lastCas) {
        Split split = parent.splitFor(next);
        split.count(Long.MAX_VALUE);
        Split.Share share = split.shareOf(child);
        return new Stub(
                child,
                parent.partition(),
                next,
                ringVersion,
                lastCas,
                share.count(),
                share.bytes(),
                share.fingerprint());
    }

    /** Returns whether the store is the final state from which this stub was made. No item of the store may have moved yet. */
    public boolean isOf(PartitionStore store) {
        return store.partition() == parent
                && store.isFinal()
                && equals(of(store, partition, next, ringVersion, lastCas));
    }

    /** Creates the child. Create all wanted children of a parent before you use one, and never use the parent again. */
    public PartitionStore childOf(PartitionStore store) {
        require(isOf(store), "a child inherits only from its final parent");
        return store.child(partition, next, lastCas);
    }

    public byte[] encode() {
        return ByteBuffer.allocate(Long.BYTES + Short.BYTES + FIELD_BYTES)
                .putLong(MAGIC)
                .putShort(FORMAT)
                .putInt(partition)
                .putInt(parent)
                .putInt(next.partitions())
                .put((byte) (next.hasPartitionKeys() ? 1 : 0))
                .putLong(ringVersion)
                .putLong(lastCas)
                .putLong(items)
                .putLong(bytes)
                .putLong(fingerprint)
                .array();
    }

    /**
     * Reads the beginning of a snapshot. Returns empty if the snapshot is no stub.
     *
     * @throws MalformedBytesException if the stub has another format
     */
    public static Optional<Stub> read(SnapshotSource source) throws IOException {
        SnapshotInput input = new SnapshotInput(source);
        ByteBuffer header = ByteBuffer.wrap(input.read(Long.BYTES + Short.BYTES, "header"));
        if (header.getLong() != MAGIC) {
            return Optional.empty();
        }
        short format = header.getShort();
        if (format != FORMAT) {
            throw new MalformedBytesException(
                    "The stub has format " + format + "; this release reads format " + FORMAT + ".");
        }
        ByteBuffer in = ByteBuffer.wrap(input.read(FIELD_BYTES, "stub"));
        input.requireEnd();
        return Optional.of(new Stub(
                in.getInt(),
                in.getInt(),
                new Partitioning(in.getInt(), in.get() != 0),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong()));
    }
}
