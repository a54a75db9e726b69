package io.ringleader.gateway;

import io.ringleader.store.command.MalformedBytesException;
import java.nio.ByteBuffer;

/**
 * What a replica tells a gateway that watches a key. A notice is only a hint, and may get lost.
 *
 * @param rivalsLead 0 if the key may have changed. Otherwise the notice precedes the result of a read, and says how many more
 *     chances another gateway has missed
 */
public record ChangeNotice(int gateway, long keyHash, long rivalsLead) {
    /** The version of the protocol from which replicas send these notices. */
    public static final int VERSION = 16;

    /** No request has this id. */
    static final long ID = Long.MAX_VALUE - 1;

    private static final int BYTES = Integer.BYTES + 2 * Long.BYTES;

    /** Returns a result that answers no request, but carries this notice. So a notice takes the same ways as results do. */
    public BatchResult toResult() {
        ByteBuffer bytes =
                ByteBuffer.allocate(BYTES).putInt(gateway).putLong(keyHash).putLong(rivalsLead);
        return BatchResult.ok(ID, 0, bytes.array());
    }

    public static boolean isIn(BatchResult result) {
        return result.requestId() == ID && result.status() == BatchResult.Status.OK;
    }

    /** @throws MalformedBytesException if the notice has the wrong length */
    public static ChangeNotice of(BatchResult result) {
        byte[] bytes = result.results();
        if (bytes.length != BYTES) {
            throw new MalformedBytesException(
                    "A notice of a change has " + bytes.length + " bytes instead of " + BYTES + ".");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new ChangeNotice(in.getInt(), in.getLong(), in.getLong());
    }
}
