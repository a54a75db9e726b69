package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;

/** Writes statistics in the client's protocol. */
public interface StatsWriter {
    void stat(String name, String value, ByteWriter out);

    /** Called after the last statistic. */
    void end(ByteWriter out);

    /** Writes that the statistics were reset. */
    void reset(ByteWriter out);

    /** Writes that there are no statistics with the requested name. */
    void unknown(ByteWriter out);

    /** Writes an error in place of the statistics. */
    void failure(String sentence, ByteWriter out);
}
