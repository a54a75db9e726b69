package io.ringleader.storage.disk;

import java.io.IOException;

/**
 * There is no space on the device, or no file can be opened ({@link NoDescriptorException}). Nothing is lost, and the
 * caller may repeat the call later. After any other failure of a disk, it is not safe to repeat the call.
 */
public class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message) {
        super(message);
    }

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the problem as the beginning of a sentence, for messages. */
    public String problem() {
        return "The disk is full";
    }
}
