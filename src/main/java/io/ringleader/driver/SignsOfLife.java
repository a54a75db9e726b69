package io.ringleader.driver;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The input of a connection. While bytes arrive, it tells the {@link Sender} that the receiver is alive. Suppose a slow link
 * needs 17 s for one frame: the pings wait behind the frame. Without other signs of life, the sender would close the
 * connection after 10 s, and send the frame again on each new connection.
 */
final class SignsOfLife extends FilterInputStream {
    private static final int SIGNS_PER_TIMEOUT = 4;

    /** A sender that never pings may never read either, so endless signs would fill its connection. */
    private static final int UNASKED_MAX = 1_000;

    private final OutputStream out;
    private final long intervalNanos;
    private long lastNanos = System.nanoTime();
    private int unasked;

    SignsOfLife(InputStream in, OutputStream out, int silenceMillis) {
        super(in);
        this.out = out;
        intervalNanos = silenceMillis * 1_000_000L / SIGNS_PER_TIMEOUT;
    }

    /** Answers the first frame or a ping. */
    void answer() throws IOException {
        unasked = 0;
        send();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        if (count > 0 && System.nanoTime() - lastNanos >= intervalNanos && unasked < UNASKED_MAX) {
            unasked++;
            send();
        }
        return count;
    }

    private void send() throws IOException {
        out.write(Frame.VERSION);
        lastNanos = System.nanoTime();
    }
}
