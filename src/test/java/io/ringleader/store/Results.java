package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.execute.AccessHints;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Results and snapshots in forms that tests compare and print. */
public final class Results {
    private Results() {}

    /**
     * Returns a text for each result. The text begins with the code. After it comes {@code key flags cas 'value'} for a
     * value, and the digits for a number.
     */
    static List<String> decode(byte[] bytes, int offset, int length) {
        List<String> texts = new ArrayList<>();
        ResultReader r = new ResultReader().reset(bytes, offset, length);
        while (r.next()) {
            switch (r.code()) {
                case Result.VALUE ->
                    texts.add(value(
                            new String(bytes, r.keyOffset(), r.keyLength(), ISO_8859_1),
                            r.clientFlags(),
                            r.cas(),
                            new String(bytes, r.valueOffset(), r.valueLength(), ISO_8859_1)));
                case Result.ITEM ->
                    texts.add(item(
                            r.bits(),
                            new String(bytes, r.keyOffset(), r.keyLength(), ISO_8859_1),
                            r.clientFlags(),
                            r.cas(),
                            r.ttlSeconds(),
                            r.has(ResultBits.NUMBER)
                                    ? Long.toUnsignedString(r.number())
                                    : r.has(ResultBits.VALUE)
                                            ? new String(bytes, r.valueOffset(), r.valueLength(), ISO_8859_1)
                                            : "",
                            r.sizeBytes()));
                case Result.NUMBER -> texts.add("NUMBER " + Long.toUnsignedString(r.number()));
                default -> texts.add(Result.name(r.code()));
            }
        }
        return texts;
    }

    public static List<String> decode(ByteWriter w) {
        return decode(w.array(), 0, w.length());
    }

    /** Leaves out the {@link AccessHints} about earlier accesses, because they differ between replicas. */
    static String item(int bits, String key, int flags, long cas, long ttlSeconds, String value, int sizeBytes) {
        StringBuilder text = new StringBuilder("ITEM");
        text.append((bits & ResultBits.STALE) != 0 ? " stale" : "");
        text.append((bits & ResultBits.TAKEN) != 0 ? " taken" : "");
        text.append((bits & ResultBits.WON) != 0 ? " won" : "");
        text.append((bits & ResultBits.CREATED) != 0 ? " created" : "");
        text.append(" " + key + " flags=" + flags + " cas=" + Long.toUnsignedString(cas) + " ttl=" + ttlSeconds);
        return text.append(" size=" + sizeBytes + " '" + value + "'").toString();
    }

    static String value(String key, int flags, long cas, String value) {
        return "VALUE " + key + " " + flags + " " + cas + " '" + value + "'";
    }

    static byte[] snapshot(SnapshotCapture capture) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            capture.encoder().writePiece(Long.MAX_VALUE, out::write);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    public static byte[] snapshot(PartitionStore store) {
        SnapshotCapture capture = store.beginCapture();
        byte[] bytes = snapshot(capture);
        capture.release();
        return bytes;
    }

    public static PartitionStore restore(int partition, byte[] snapshot) {
        ByteArrayInputStream in = new ByteArrayInputStream(snapshot);
        try {
            return StoreSnapshot.restore(partition, 1, in::read);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
