package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Redis' protocol, with {@code WAIT 1} after every few requests. Redis answers {@code WAIT 1} when a replica has
 * acknowledged all earlier writes. A request counts as answered only when the next {@code WAIT 1} is answered, because
 * only then would a write survive the loss of one machine. If each write has its own {@code WAIT 1}, gets need none.
 */
final class RedisWaitDialect extends RedisDialect implements Dialect.Answers {
    private static final byte[] WAIT = bytes("*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n");

    private record Held(long sequence, AnswerKind kind, String text) {}

    private final int waitEvery;
    private final List<Held> held = new ArrayList<>();
    private int sent;
    private Answers answers;

    RedisWaitDialect(Contents contents, boolean verify, WrittenKeys written, int waitEvery) {
        super(contents, verify, written);
        this.waitEvery = waitEvery;
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        super.get(sequence, key, out);
        if (waitEvery > 1) {
            maybeWait(out);
        }
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        super.set(sequence, key, valueBytes, out);
        maybeWait(out);
    }

    private void maybeWait(ByteBuffer out) {
        if (++sent % waitEvery == 0) {
            out.put(WAIT);
        }
    }

    @Override
    public int parse(byte[] in, int from, int to, ByteBuffer out, Answers receiver) throws ProtocolException {
        answers = receiver;
        return super.parse(in, from, to, out, this);
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers self) throws ProtocolException {
        if (in[at] != ':') {
            return super.parse(in, at, lineEnd, to, sequence, self);
        }
        boolean isReplicated = in[at + 1] != '0';
        for (Held each : held) {
            answers.answered(
                    each.sequence,
                    isReplicated ? each.kind : AnswerKind.REFUSED,
                    isReplicated ? each.text : "no replica has acknowledged it");
        }
        held.clear();
        return lineEnd;
    }

    @Override
    public long oldest() {
        long oldest = answers.oldest();
        return oldest < 0 ? oldest : oldest + held.size();
    }

    @Override
    public boolean isGet(long sequence) {
        return answers.isGet(sequence);
    }

    @Override
    public long key(long sequence) {
        return answers.key(sequence);
    }

    @Override
    public void answered(long sequence, AnswerKind kind, String text) {
        if (waitEvery == 1 && isGet(sequence)) {
            answers.answered(sequence, kind, text);
        } else {
            held.add(new Held(sequence, kind, text));
        }
    }
}
