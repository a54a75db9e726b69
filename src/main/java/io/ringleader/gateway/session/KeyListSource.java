package io.ringleader.gateway.session;

/** Makes a list of keys or items, piece by piece. */
public interface KeyListSource {
    /** Receives the pieces of a list, on the client loop. A piece may be empty. */
    interface Taker {
        /** @param end the last line of the list; null if more pieces follow */
        void accept(byte[] piece, byte[] end);
    }

    /** Makes the next piece. Must not be called again before the taker has received this piece. */
    void next(Taker taker);

    void end();
}
