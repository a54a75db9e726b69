package io.ringleader.driver;

import java.util.concurrent.CompletableFuture;

/** A command or a question of the program. The Raft thread works on it, while a timer may end it at any moment. */
final class Request {
    private static final int OVERHEAD_BYTES = 512;

    final byte[] bytes;
    final CompletableFuture<byte[]> result = new CompletableFuture<>();

    /** Whether the command is certainly in no log that can commit it, and on no connection. */
    private boolean isHeld;

    Request(byte[] bytes) {
        this.bytes = bytes;
    }

    static int memoryBytes(byte[] bytes) {
        return bytes.length + OVERHEAD_BYTES;
    }

    boolean hasEnded() {
        return result.isDone();
    }

    void fail(RuntimeException reason) {
        result.completeExceptionally(reason);
    }

    synchronized void hold() {
        isHeld = true;
    }

    /** Returns false after the timeout. Then do not send the command: the program may believe that it has no effect. */
    synchronized boolean release() {
        if (hasEnded()) {
            return false;
        }
        isHeld = false;
        return true;
    }

    /** Call this only after the timeout has ended the request. */
    synchronized RequestException explainTimeout() {
        return isHeld
                ? RequestException.tryAgain("no leader has accepted it in time. This replica must reach a leader that"
                        + " has a quorum, is not overloaded, and runs release 0.6.0 or later")
                : RequestException.unknown("there was no result in time");
    }
}
