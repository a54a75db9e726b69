package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A text protocol: each answer begins with a line, and answers come in the order of the requests. */
abstract class LineDialect implements Dialect {
    static final byte[] CRLF = bytes("\r\n");
    /** Upper bound for the size of everything in a request or an answer except the value, for example the key. */
    private static final int FRAMING_BYTES = 512;

    final Contents contents;
    final boolean verify;
    final WrittenKeys written;

    /** @param written the keys that each write changes. If there are several, the write is a transaction */
    LineDialect(Contents contents, boolean verify, WrittenKeys written) {
        this.written = written;
        this.contents = contents;
        this.verify = verify;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public int requestMaxBytes(int valueBytes) {
        return written.perWrite() * (FRAMING_BYTES + valueBytes);
    }

    @Override
    public int answerMaxBytes(int valueBytes) {
        return FRAMING_BYTES + valueBytes;
    }

    @Override
    public int parse(byte[] in, int from, int to, ByteBuffer out, Answers answers) throws ProtocolException {
        int at = from;
        while (at < to) {
            int lineEnd = Decimal.lineEnd(in, at, to);
            if (lineEnd < 0) {
                break;
            }
            long sequence = answers.oldest();
            if (sequence < 0) {
                throw new ProtocolException("an answer to no request: " + Decimal.text(in, at, lineEnd));
            }
            int next = parse(in, at, lineEnd, to, sequence, answers);
            if (next < 0) {
                break;
            }
            at = next;
        }
        return at;
    }

    /**
     * Reads one answer, or one line of an answer.
     *
     * @param at where the answer or the line begins
     * @param lineEnd the index after the end of this line
     * @param to where the received bytes end
     * @return the index after the answer or the line; -1 if more bytes are needed
     */
    abstract int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException;

    /**
     * Returns the length of a value, which is the number between {@code from} and the end of the line.
     *
     * @param at where the line begins, for an error message
     */
    static int valueBytes(byte[] in, int from, int at, int lineEnd) throws ProtocolException {
        long length = Decimal.parse(in, from, lineEnd - CRLF.length);
        if (length < 0 || length > Integer.MAX_VALUE / 2) {
            throw new ProtocolException("a value of no length: " + Decimal.text(in, at, lineEnd));
        }
        return (int) length;
    }

    /** Returns the length of a value, which is the last word of the line. */
    static int lastNumber(byte[] in, int at, int lineEnd) throws ProtocolException {
        int lengthAt = lineEnd - 2;
        while (lengthAt > at && in[lengthAt - 1] != ' ') {
            lengthAt--;
        }
        return valueBytes(in, lengthAt, at, lineEnd);
    }

    static boolean startsWith(byte[] in, int at, int to, byte[] start) {
        return to - at >= start.length && Arrays.equals(in, at, at + start.length, start, 0, start.length);
    }
}
