package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;

/** Writes the version, or the list of nodes, in the client's protocol. */
@FunctionalInterface
public interface VersionWriter {
    /** @param text the version, such as 1.6.45-ringleader-1.0.0, or the list of nodes */
    void write(String text, ByteWriter out);

    /**
     * Returns an error to send instead of the version, with the reason why this node cannot serve its clients now. A
     * version would tell a load balancer that the node is healthy.
     */
    default byte[] failure(String sentence) {
        ByteWriter out = new ByteWriter();
        TextReplies.serverError(sentence, out);
        return out.toByteArray();
    }

    /** Returns the reply as a new array. */
    default byte[] written(String text) {
        ByteWriter out = new ByteWriter();
        write(text, out);
        return out.toByteArray();
    }
}
