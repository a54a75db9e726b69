package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;

/** The reply to one {@code stats} command, in the protocol of its client. This class is not thread-safe. */
public final class StatsLines {
    private final StatsWriter writer;
    private final ByteWriter out = new ByteWriter();

    public StatsLines(StatsWriter writer) {
        this.writer = writer;
    }

    public void stat(String name, long value) {
        stat(name, Long.toString(value));
    }

    public void stat(String name, String value) {
        writer.stat(name, value, out);
    }

    /** Ends the reply after the last line, and returns the whole reply. */
    public byte[] end() {
        writer.end(out);
        return out.toByteArray();
    }
}
