package io.ringleader.lab.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Writes and reads the fields of etcd's messages. {@link EtcdDialect} explains the tags. */
final class Protobuf {
    private static final int VARINT_MAX_BYTES = 5;

    private Protobuf() {}

    static byte[] text(int tag, String text) {
        return field(tag, text.getBytes(US_ASCII));
    }

    static byte[] field(int tag, byte[]... parts) {
        byte[] body = joined(List.of(parts));
        return joined(List.of(number(tag, body.length), body));
    }

    static byte[] number(int tag, int number) {
        byte[] bytes = new byte[1 + VARINT_MAX_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes).put((byte) tag);
        EtcdDialect.putVarint(number, out);
        return Arrays.copyOf(bytes, out.position());
    }

    static byte[] joined(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }

    static byte[] body(byte[] message, int tag) throws IOException {
        return bodyAt(message, indexOf(message, tag));
    }

    static byte[] bodyAt(byte[] message, int at) {
        return Arrays.copyOfRange(message, EtcdDialect.bodyOf(message, at), EtcdDialect.endOf(message, at));
    }

    static int indexOf(byte[] message, int tag) throws IOException {
        int at = EtcdDialect.find(message, 0, message.length, tag);
        if (at < 0) {
            throw new IOException("The answer of etcd lacks the field " + (tag >> 3) + ".");
        }
        return at;
    }
}
