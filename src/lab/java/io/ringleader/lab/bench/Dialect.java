package io.ringleader.lab.bench;

import java.nio.ByteBuffer;

/**
 * A protocol on one connection: writes requests and reads answers, without sockets or clocks. Only the thread of the
 * connection uses a dialect. Requests are numbered from 0 within a connection.
 */
interface Dialect {
    /** Receives the answers that the dialect has read. Also tells the dialect what the requests were. */
    interface Answers {
        /** Returns the number of the oldest request without an answer, or -1 if all requests are answered. */
        long oldest();

        boolean isGet(long sequence);

        long key(long sequence);

        /** @param text the message of the server if the request failed, or null */
        void answered(long sequence, AnswerKind kind, String text);
    }

    /** Thrown if the bytes are not a valid answer, or if the server announces that it ends the connection. */
    final class ProtocolException extends Exception {
        private static final long serialVersionUID = 1L;

        ProtocolException(String message) {
            super(message);
        }
    }

    /** Writes the bytes that come before the first request. */
    default void begin(ByteBuffer out) {}

    /**
     * Returns whether the protocol allows a request of this size now. In HTTP/2, the server limits how much a client
     * may send.
     */
    default boolean isReady(int requestBytes) {
        return true;
    }

    /** Returns an upper bound for the size of one request with values of this length. */
    int requestMaxBytes(int valueBytes);

    /** Returns an upper bound for the size of one answer with a value of this length. */
    int answerMaxBytes(int valueBytes);

    void get(long sequence, long key, ByteBuffer out);

    void set(long sequence, long key, int valueBytes, ByteBuffer out);

    /**
     * Reads all complete answers.
     *
     * @param out for messages of the protocol itself, for example acknowledgements
     * @return where the first incomplete answer begins. The caller keeps the bytes from there on, and passes them again
     *     together with the next bytes
     */
    int parse(byte[] in, int from, int to, ByteBuffer out, Answers answers) throws ProtocolException;
}
