package io.ringleader.lab.bench;

import java.nio.ByteBuffer;

/** Redis' RESP 2: {@code GET} and {@code SET}, or transactions by {@code MULTI} and {@code EXEC}. */
class RedisDialect extends LineDialect {
    private static final byte[] GET = bytes("*2\r\n$3\r\nGET\r\n$" + Contents.KEY_BYTES + "\r\n");
    private static final byte[] SET = bytes("*3\r\n$3\r\nSET\r\n$" + Contents.KEY_BYTES + "\r\n");
    private static final byte[] MULTI = bytes("*1\r\n$5\r\nMULTI\r\n");
    private static final byte[] EXEC = bytes("*1\r\n$4\r\nEXEC\r\n");
    private static final byte[] CRLF_LENGTH = bytes("\r\n$");

    /** How many lines of the answer to a transaction are still missing; 0 if the next line begins a new answer. */
    private int linesLeft;

    RedisDialect(Contents contents, boolean verify, WrittenKeys written) {
        super(contents, verify, written);
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        out.put(GET);
        Contents.putKey(key, out);
        out.put(CRLF);
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        if (written.perWrite() > 1) {
            out.put(MULTI);
        }
        for (int place = 0; place < written.perWrite(); place++) {
            set(written.key(key, place), valueBytes, out);
        }
        if (written.perWrite() > 1) {
            out.put(EXEC);
        }
    }

    private void set(long key, int valueBytes, ByteBuffer out) {
        out.put(SET);
        Contents.putKey(key, out);
        out.put(CRLF_LENGTH);
        Decimal.put(valueBytes, out);
        out.put(CRLF);
        contents.putValue(key, valueBytes, out);
        out.put(CRLF);
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        boolean get = answers.isGet(sequence);
        if (in[at] == '$' && in[at + 1] != '-') {
            int length = valueBytes(in, at + 1, at, lineEnd);
            int end = lineEnd + length + CRLF.length;
            if (end > to) {
                return -1;
            }
            boolean right = get && (!verify || contents.isValue(answers.key(sequence), in, lineEnd, length));
            answers.answered(
                    sequence,
                    right ? AnswerKind.HIT : AnswerKind.WRONG_ANSWER,
                    right ? null : "another value: " + Decimal.text(in, lineEnd, end));
            return end;
        }
        if (get || written.perWrite() == 1 || in[at] == '-' || isLastLine()) {
            linesLeft = 0;
            AnswerKind kind = kindOf(in[at], get);
            answers.answered(sequence, kind, kind.isError() ? Decimal.text(in, at, lineEnd) : null);
        }
        return lineEnd;
    }

    /**
     * Returns whether this is the last line of the answer to a transaction. The lines are OK, then QUEUED for each
     * command, then the number of results, and then the results.
     */
    private boolean isLastLine() {
        linesLeft = linesLeft == 0 ? 2 + 2 * written.perWrite() : linesLeft;
        linesLeft--;
        return linesLeft == 0;
    }

    private static AnswerKind kindOf(byte first, boolean get) {
        return switch (first) {
            case '+' -> get ? AnswerKind.WRONG_ANSWER : AnswerKind.STORED;
            case '$' -> get ? AnswerKind.MISS : AnswerKind.WRONG_ANSWER;
            default -> AnswerKind.REFUSED;
        };
    }
}
