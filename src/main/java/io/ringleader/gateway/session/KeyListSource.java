package io.ringleader.gateway.session;

import java.nio.charset.StandardCharsets;

/** Makes a list of keys or items, piece by piece. */
public interface KeyListSource {
    /** Ends a list or a backup in place of END, so no client takes it for complete. */
    byte[] NO_MEMORY =
            "SERVER_ERROR ended early: this node has no memory for the old values that were still to be read\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    /** Receives the pieces of a list, on the client loop. A piece may be empty. */
    interface Taker {
        /** @param end the last line of the list; null if more pieces follow */
        void accept(byte[] piece, byte[] end);
    }

    /** Makes the next piece. Must not be called again before the taker has received this piece. */
    void next(Taker taker);

    void end();
}
