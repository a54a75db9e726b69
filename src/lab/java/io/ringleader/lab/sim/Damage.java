package io.ringleader.lab.sim;

/**
 * A place on a {@link MemoryDisk} that does not have the bytes that were written to it.
 *
 * @param path the file
 * @param offset where the damaged sector begins in the file, in bytes
 */
public record Damage(String path, long offset, Kind kind) {
    /** What happened to the place. */
    public enum Kind {
        BIT_ROT,
        /** A write to this place was lost. */
        LOST_WRITE,
        /** A write to this place went elsewhere, or a write to another place went here. */
        MISDIRECTED_WRITE,
        UNREADABLE,
        /** Another program has deleted the whole file. */
        DELETED
    }
}
