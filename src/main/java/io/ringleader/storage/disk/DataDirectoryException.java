package io.ringleader.storage.disk;

import java.io.IOException;

/**
 * The node cannot use the data directory, for example because the directory belongs to another node. The message says
 * why.
 */
public final class DataDirectoryException extends IOException {
    private static final long serialVersionUID = 1L;

    public DataDirectoryException(String message) {
        super(message);
    }

    public DataDirectoryException(String message, Throwable cause) {
        super(message, cause);
    }
}
