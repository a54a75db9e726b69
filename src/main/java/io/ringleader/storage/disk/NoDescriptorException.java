package io.ringleader.storage.disk;

/**
 * The process or the machine has too many open files and sockets, so a file could not be opened. Nothing has changed,
 * and the caller may repeat the call later.
 */
public class NoDescriptorException extends DiskFullException {
    private static final long serialVersionUID = 1L;

    public NoDescriptorException(String message) {
        super(message);
    }

    public NoDescriptorException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public String problem() {
        return "Too many files and sockets are open";
    }
}
