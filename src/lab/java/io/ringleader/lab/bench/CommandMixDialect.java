package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Writes the commands of a {@link CommandMix}. If the mix has {@code incr}, all values are numbers. Items expire and
 * change, so this class checks only that an answer fits a read or a write.
 */
class CommandMixDialect extends LineDialect {
    private static final byte[] VALUE = bytes("VALUE ");
    private static final byte[] END = bytes("END\r\n");
    private static final List<byte[]> WRITTEN = Stream.of("STORED", "NOT_STORED", "EXISTS", "NOT_FOUND", "DELETED")
            .map(LineDialect::bytes)
            .toList();

    static final int PREPENDED_BYTES = 100;
    /** Room for what the prepends between two sets add to a value. */
    private static final int GROWTH_BYTES = 64 << 10;

    private final CommandMix mix;
    private final boolean isPreload;
    private final SplittableRandom random;
    private final ZipfianRanks ranks;
    private final byte[] firstKey;
    /** The value of all items; null unless the mix has counters. Spaces may follow the digits of a counter. */
    private final byte[] counter;

    /** Whether the answer that is being read has a value. */
    private boolean isHit;

    CommandMixDialect(CommandMix mix, Contents contents, long keys, boolean isPreload, long seed) {
        super(contents, false, WrittenKeys.ONE);
        this.mix = mix;
        this.isPreload = isPreload;
        random = new SplittableRandom(seed);
        ranks = new ZipfianRanks(keys, mix.zipf());
        firstKey = bytes(mix.prefix() + "0".repeat(mix.keyBytes() - mix.prefix().length()));
        counter = mix.writes().contains("incr") ? bytes("1" + " ".repeat(contents.valueMaxBytes() - 1)) : null;
    }

    @Override
    public int answerMaxBytes(int valueBytes) {
        return super.answerMaxBytes(valueBytes) + (mix.writes().contains("prepend") ? GROWTH_BYTES : 0);
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        begin(anyOf(mix.reads()), key, out);
        out.put(CRLF);
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        String verb = nextWrite();
        begin(verb, key, out);
        switch (verb) {
            case "delete" -> {}
            case "incr" -> out.put(bytes(" 1"));
            case "prepend" -> putValue(key, Math.min(valueBytes, PREPENDED_BYTES), "", out);
            case "cas" -> putValue(key, valueBytes, " 1", out);
            default -> putValue(key, valueBytes, "", out);
        }
        out.put(CRLF);
    }

    String nextWrite() {
        return isPreload ? "set" : anyOf(mix.writes());
    }

    private String anyOf(List<String> verbs) {
        return verbs.get(random.nextInt(verbs.size()));
    }

    private void begin(String verb, long preloadedKey, ByteBuffer out) {
        out.put(bytes(verb)).put((byte) ' ');
        putNextKey(preloadedKey, out);
    }

    void putNextKey(long preloadedKey, ByteBuffer out) {
        long key = isPreload ? preloadedKey : ranks.next(random) - 1;
        out.put(firstKey, 0, firstKey.length - Decimal.digits((int) key));
        Decimal.put((int) key, out);
    }

    private void putValue(long key, int length, String casId, ByteBuffer out) {
        out.put(bytes(" 0 " + mix.ttlSeconds() + " " + length + casId)).put(CRLF);
        if (counter == null) {
            contents.putValue(key, length, out);
        } else {
            out.put(counter, 0, length);
        }
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        if (startsWith(in, at, lineEnd, VALUE)) {
            isHit = true;
            int lengthAt = at + VALUE.length + firstKey.length + " 0 ".length();
            int lengthEnd = lengthAt;
            while (lengthEnd < lineEnd && in[lengthEnd] > ' ') { // a cas id may follow
                lengthEnd++;
            }
            int end = lineEnd + valueBytes(in, lengthAt, at, lengthEnd + CRLF.length) + CRLF.length;
            return end > to ? -1 : end;
        }
        boolean isGet = answers.isGet(sequence);
        if (isGet && startsWith(in, at, lineEnd, END)) {
            answers.answered(sequence, isHit ? AnswerKind.HIT : AnswerKind.MISS, null);
        } else if (!isGet && (Character.isDigit(in[at]) || isWritten(in, at, lineEnd))) {
            answers.answered(sequence, AnswerKind.STORED, null);
        } else {
            answers.answered(sequence, AnswerKind.REFUSED, Decimal.text(in, at, lineEnd));
        }
        isHit = false;
        return lineEnd;
    }

    private static boolean isWritten(byte[] in, int at, int lineEnd) {
        for (byte[] word : WRITTEN) {
            if (startsWith(in, at, lineEnd, word)) {
                return true;
            }
        }
        return false;
    }
}
