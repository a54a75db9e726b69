package io.ringleader.store.item;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.SnapshotInput;
import java.io.IOException;
import java.util.BitSet;

/**
 * What a snapshot of version 6 has in addition to a snapshot of version 5.
 *
 * @param planned the items that the planned flush will remove; null if it removes all items, or if no flush is planned
 * @param flush null if no flushed items are left
 */
public record CacheState(CachePrefixes planned, CacheFlush flush) {
    /** Writes three arrays, each with its length before it. An array is empty if its part is null. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter();
        put(planned == null ? new byte[0] : planned.encode(), out);
        put(flush == null ? new byte[0] : flush.prefixes().encode(), out);
        put(flush == null ? new byte[0] : flush.unswept().toByteArray(), out);
        return out.toByteArray();
    }

    private static void put(byte[] bytes, ByteWriter out) {
        out.putInt(bytes.length);
        out.putBytes(bytes, 0, bytes.length);
    }

    public static CacheState read(SnapshotInput in) throws IOException {
        CachePrefixes planned = readPrefixes(in);
        CachePrefixes flushed = readPrefixes(in);
        BitSet unswept = BitSet.valueOf(readArray(in));
        boolean isLegal = unswept.length() <= ItemTable.SHARDS && unswept.isEmpty() == (flushed == null);
        in.require(isLegal, "number of unswept shards", unswept.cardinality());
        return new CacheState(planned, flushed == null ? null : new CacheFlush(flushed, unswept));
    }

    private static CachePrefixes readPrefixes(SnapshotInput in) throws IOException {
        byte[] bytes = readArray(in);
        return bytes.length == 0 ? null : CachePrefixes.decode(bytes, 0, bytes.length);
    }

    private static byte[] readArray(SnapshotInput in) throws IOException {
        int length = ByteWriter.getInt(in.read(Integer.BYTES, "flush of the cache"), 0);
        return in.read((int) in.notNegative("length in a flush of the cache", length), "flush of the cache");
    }
}
