package io.ringleader.lab.bench;

import java.nio.ByteBuffer;

/**
 * Writes the commands of Redis that are nearest to a {@link CommandMix}. A {@code cas} becomes {@code SET NX}, which fails
 * for an existing key. Counters have keys of their own, because Redis does not increment a padded number.
 */
final class RedisMixDialect extends CommandMixDialect {
    private static final byte[] GET = bytes("*2\r\n" + bulk("GET"));
    private static final byte[] DEL = bytes("*2\r\n" + bulk("DEL"));
    private static final byte[] INCR = bytes("*2\r\n" + bulk("INCR"));
    private static final byte[] APPEND = bytes("*3\r\n" + bulk("APPEND"));
    private static final byte[] SET = bytes("*5\r\n" + bulk("SET"));
    private static final byte[] SET_IF_NEW = bytes("*6\r\n" + bulk("SET"));
    private static final byte[] NX = bytes(bulk("NX"));

    private final byte[] beforeKey;
    private final byte[] beforeCounterKey;
    private final byte[] expiry;

    RedisMixDialect(CommandMix mix, Contents contents, long keys, boolean isPreload, long seed) {
        super(mix, contents, keys, isPreload, seed);
        beforeKey = bytes("$" + mix.keyBytes() + "\r\n");
        beforeCounterKey = bytes("$" + (mix.keyBytes() + 1) + "\r\nn");
        expiry = bytes(bulk("EX") + bulk(Integer.toString(mix.ttlSeconds())));
    }

    private static String bulk(String word) {
        return "$" + word.length() + "\r\n" + word + "\r\n";
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        putCommand(GET, beforeKey, key, out);
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        switch (nextWrite()) {
            case "delete" -> putCommand(DEL, beforeKey, key, out);
            case "incr" -> putCommand(INCR, beforeCounterKey, key, out);
            case "prepend" -> putWithValue(APPEND, key, Math.min(valueBytes, PREPENDED_BYTES), out);
            case "add", "cas" ->
                putWithValue(SET_IF_NEW, key, valueBytes, out).put(expiry).put(NX);
            default -> putWithValue(SET, key, valueBytes, out).put(expiry);
        }
    }

    private void putCommand(byte[] command, byte[] keyHead, long key, ByteBuffer out) {
        out.put(command).put(keyHead);
        putNextKey(key, out);
        out.put(CRLF);
    }

    private ByteBuffer putWithValue(byte[] command, long key, int length, ByteBuffer out) {
        putCommand(command, beforeKey, key, out);
        out.put((byte) '$');
        Decimal.put(length, out);
        out.put(CRLF);
        contents.putValue(key, length, out);
        return out.put(CRLF);
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        boolean hasValue = in[at] == '$' && in[at + 1] != '-';
        int end = hasValue ? lineEnd + valueBytes(in, at + 1, at, lineEnd) + CRLF.length : lineEnd;
        if (end > to) {
            return -1;
        }
        boolean isGet = answers.isGet(sequence);
        if (isGet && in[at] == '$') {
            answers.answered(sequence, hasValue ? AnswerKind.HIT : AnswerKind.MISS, null);
        } else if (!isGet && !hasValue && in[at] != '-') {
            answers.answered(sequence, AnswerKind.STORED, null);
        } else {
            answers.answered(sequence, AnswerKind.REFUSED, Decimal.text(in, at, lineEnd));
        }
        return end;
    }
}
