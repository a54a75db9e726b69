package io.ringleader.store.command;

/**
 * Thrown if bytes do not have the expected format, for example the format of a batch, of results or of a snapshot. The
 * message says where and why.
 */
public final class MalformedBytesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedBytesException(String message) {
        super(message);
    }
}
