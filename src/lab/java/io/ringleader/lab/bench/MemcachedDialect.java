package io.ringleader.lab.bench;

import java.nio.ByteBuffer;

/** memcached's text protocol: {@code get} and {@code set}, or transactions of sets. */
final class MemcachedDialect extends LineDialect {
    private static final byte[] GET = bytes("get ");
    private static final byte[] SET = bytes("set ");
    private static final byte[] TRANSACTION = bytes("append ringleader:transaction 0 0 ");
    private static final byte[] FLAGS = bytes(" 0 ");
    private static final byte[] FOREVER = bytes("0 ");
    private static final byte[] VALUE = bytes("VALUE ");
    private static final byte[] END = bytes("END\r\n");
    private static final byte[] STORED = bytes("STORED\r\n");
    private static final byte[] TOUCHED = bytes("TOUCHED\r\n");
    private static final byte[] TOUCH = bytes("touch ");
    private static final byte[] REPLACE = bytes("replace ");
    private static final byte[] APPEND = bytes("append ");
    /** The shortest time to live in mixed writes. It is far longer than any measurement, so no item expires. */
    private static final int LIVES_SECONDS = 86_400;

    private final boolean mixedWrites;

    /**
     * @param mixedWrites whether the writes alternate between set, replace, append and touch, with different times to
     *     live. After each of these commands, the key still has a valid value, so the generator can check the answers
     *     to gets
     */
    MemcachedDialect(Contents contents, boolean verify, WrittenKeys written, boolean mixedWrites) {
        super(contents, verify, written);
        this.mixedWrites = mixedWrites;
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        out.put(GET);
        Contents.putKey(key, out);
        out.put(CRLF);
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        if (mixedWrites) {
            mixed(sequence, key, valueBytes, out);
            return;
        }
        if (written.perWrite() > 1) {
            int setBytes =
                    SET.length + Contents.KEY_BYTES + FLAGS.length + FOREVER.length + 2 * CRLF.length + valueBytes;
            out.put(TRANSACTION);
            Decimal.put(written.perWrite() * (setBytes + Decimal.digits(valueBytes)), out);
            out.put(CRLF);
        }
        for (int place = 0; place < written.perWrite(); place++) {
            store(SET, written.key(key, place), FOREVER, valueBytes, out);
        }
        if (written.perWrite() > 1) {
            out.put(CRLF);
        }
    }

    private void mixed(long sequence, long key, int valueBytes, ByteBuffer out) {
        byte[] seconds = bytes(LIVES_SECONDS + (sequence & 1023) + " ");
        switch ((int) (sequence & 3)) {
            case 0 -> store(SET, key, seconds, valueBytes, out);
            case 1 -> store(REPLACE, key, seconds, valueBytes, out);
            case 2 -> store(APPEND, key, seconds, 0, out);
            default -> {
                out.put(TOUCH);
                Contents.putKey(key, out);
                out.put((byte) ' ').put(seconds, 0, seconds.length - 1).put(CRLF);
            }
        }
    }

    private void store(byte[] command, long key, byte[] seconds, int valueBytes, ByteBuffer out) {
        out.put(command);
        Contents.putKey(key, out);
        out.put(FLAGS).put(seconds);
        Decimal.put(valueBytes, out);
        out.put(CRLF);
        contents.putValue(key, valueBytes, out);
        out.put(CRLF);
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        if (startsWith(in, at, lineEnd, VALUE)) {
            return value(in, at, lineEnd, to, sequence, answers);
        }
        line(in, at, lineEnd, sequence, answers);
        return lineEnd;
    }

    private static void line(byte[] in, int at, int lineEnd, long sequence, Answers answers) {
        boolean get = answers.isGet(sequence);
        if (startsWith(in, at, lineEnd, STORED) || startsWith(in, at, lineEnd, TOUCHED)) {
            answers.answered(sequence, get ? AnswerKind.WRONG_ANSWER : AnswerKind.STORED, get ? "STORED" : null);
        } else if (startsWith(in, at, lineEnd, END)) {
            answers.answered(sequence, get ? AnswerKind.MISS : AnswerKind.WRONG_ANSWER, get ? null : "END");
        } else {
            answers.answered(sequence, AnswerKind.REFUSED, Decimal.text(in, at, lineEnd));
        }
    }

    /**
     * Reads the answer to a get that found a value. Returns where the next answer begins, or -1 if this answer is
     * incomplete.
     */
    private int value(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        int length = lastNumber(in, at, lineEnd);
        int valueEnd = lineEnd + length;
        int end = valueEnd + CRLF.length + END.length;
        if (end > to) {
            return -1;
        }
        if (!startsWith(in, valueEnd, to, CRLF) || !startsWith(in, valueEnd + CRLF.length, to, END)) {
            throw new ProtocolException("no END behind the value of " + Decimal.text(in, at, lineEnd));
        }
        boolean right = answers.isGet(sequence);
        if (right && verify) {
            long key = answers.key(sequence);
            int keyAt = at + VALUE.length;
            int keyBytes = 0;
            while (in[keyAt + keyBytes] != ' ') {
                keyBytes++;
            }
            right = Contents.isKey(key, in, keyAt, keyBytes) && contents.isValue(key, in, lineEnd, length);
        }
        answers.answered(
                sequence,
                right ? AnswerKind.HIT : AnswerKind.WRONG_ANSWER,
                right ? null : Decimal.text(in, at, lineEnd));
        return end;
    }
}
