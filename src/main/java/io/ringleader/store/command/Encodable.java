package io.ringleader.store.command;

/** A command that can write itself into a batch ({@link CommandBatch}). */
public interface Encodable {
    void encode(ByteWriter out);

    /** Returns {@link Part#hashOf} the key of a client's command; 0 for other commands. */
    default long keyHash() {
        return 0;
    }
}
