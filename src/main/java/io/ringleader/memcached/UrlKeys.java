package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;
import java.nio.charset.StandardCharsets;

/** Writes keys for the lines of {@code lru_crawler metadump} and {@code watch}. */
public final class UrlKeys {
    private static final byte[] HEX = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);

    private UrlKeys() {}

    /**
     * Writes the key as in a URL: all bytes except letters, digits and {@code -._~} become a percent sign and two
     * hexadecimal digits.
     */
    public static void write(byte[] bytes, int from, int to, ByteWriter out) {
        for (int i = from; i < to; i++) {
            int b = bytes[i] & 0xff;
            if (isPlain(b)) {
                out.putByte(b);
            } else {
                out.putByte('%');
                out.putByte(HEX[b >> 4]);
                out.putByte(HEX[b & 0xf]);
            }
        }
    }

    private static boolean isPlain(int b) {
        return (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || (b >= '0' && b <= '9')
                || b == '-'
                || b == '.'
                || b == '_'
                || b == '~';
    }
}
