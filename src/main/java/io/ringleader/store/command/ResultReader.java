package io.ringleader.store.command;

/**
 * Reads encoded results one after the other (see {@code ResultWriter}). Like {@link CommandReader}, it allocates
 * nothing and checks every length. This class is not thread-safe.
 */
public final class ResultReader extends ByteCursor {
    private byte code;
    private boolean hasRemoved;
    private int keyOffset;
    private int keyLength;
    private int clientFlags;
    private long cas;
    private long number;
    private int bits;
    private long ttlSeconds;
    private int sizeBytes;
    private int idleSeconds;
    private byte vote;
    private int part;
    private long expiresAtMillis;
    private int attributes;

    public ResultReader() {
        super("result");
    }

    /** Returns a reader that is placed on the first of the results in the bytes [offset, end). */
    public static ResultReader first(byte[] results, int offset, int end) {
        ResultReader reader = new ResultReader().reset(results, offset, end - offset);
        reader.next();
        return reader;
    }

    /** Places the reader before the first result in the bytes [offset, offset + length). */
    public ResultReader reset(byte[] newBuffer, int offset, int length) {
        place(newBuffer, offset, length);
        return this;
    }

    /** Returns how many results the array contains. */
    public static int count(byte[] results) {
        ResultReader reader = new ResultReader().reset(results, 0, results.length);
        int count = 0;
        while (reader.next()) {
            count++;
        }
        return count;
    }

    /**
     * Moves to the next result.
     *
     * @return false at the end of the buffer
     * @throws MalformedBytesException if what follows is not a whole, known result
     */
    public boolean next() {
        if (position == end) {
            return false;
        }
        readCode();
        keyOffset = position;
        keyLength = 0;
        clientFlags = 0;
        cas = 0;
        valueOffset = position;
        valueLength = 0;
        number = 0;
        bits = 0;
        ttlSeconds = 0;
        sizeBytes = 0;
        idleSeconds = 0;
        switch (code) {
            case Result.NUMBER -> number = readLong();
            case Result.NEEDS_LOG -> {
                readFacts(ResultBits.HIT_BEFORE);
                readKey(1);
                idleSeconds = readInt();
            }
            case Result.VALUE -> {
                readKey(1);
                clientFlags = readInt();
                cas = readLong();
                readValue();
            }
            case Result.ITEM -> readItem();
            case Result.VOTE -> {
                need(1);
                vote = buffer[position++];
                part = readInt();
            }
            case Result.RAN -> readValue();
            case Result.LOOKED -> {
                readKey(1);
                clientFlags = readInt();
                cas = readLong();
                expiresAtMillis = readLong();
                need(1);
                attributes = buffer[position++];
                readValue();
            }
            default -> {}
        }
        return true;
    }

    private void readCode() {
        hasRemoved = buffer[position] == Result.REMOVED;
        if (hasRemoved) {
            position++;
            need(1);
        }
        code = buffer[position];
        if (!Result.isKnown(code)) {
            throw new MalformedBytesException("There is an " + Result.name(code) + " at offset " + position + ".");
        }
        position++;
    }

    /** Returns whether the result has the prefix {@link Result#REMOVED}. */
    public boolean hasRemoved() {
        return hasRemoved;
    }

    private void readFacts(int known) {
        need(1);
        bits = buffer[position++] & 0xff;
        if ((bits & ~known) != 0) {
            throw new MalformedBytesException(
                    "The facts " + Integer.toHexString(bits) + " at offset " + (position - 1) + " are not known.");
        }
    }

    private void readItem() {
        readFacts(ResultBits.ALL);
        readKey(0);
        clientFlags = readInt();
        cas = readLong();
        ttlSeconds = readLong();
        sizeBytes = readInt();
        idleSeconds = readInt();
        if ((bits & ResultBits.NUMBER) != 0) {
            number = readLong();
        }
        if ((bits & ResultBits.VALUE) != 0) {
            readValue();
        }
    }

    private void readKey(int minBytes) {
        need(1);
        keyLength = buffer[position++] & 0xff;
        if (keyLength < minBytes || keyLength > CommandWriter.MAX_KEY_BYTES) {
            throw new MalformedBytesException(
                    "The key length of " + keyLength + " at offset " + (position - 1) + " is illegal.");
        }
        need(keyLength);
        keyOffset = position;
        position += keyLength;
    }

    public byte code() {
        return code;
    }

    public int keyOffset() {
        return keyOffset;
    }

    public int keyLength() {
        return keyLength;
    }

    public int clientFlags() {
        return clientFlags;
    }

    public long cas() {
        return cas;
    }

    /** Returns the unsigned number in a NUMBER, or in an ITEM with {@link ResultBits#NUMBER}. */
    public long number() {
        return number;
    }

    /** For ITEM and NEEDS_LOG, returns the {@link ResultBits}. */
    public int bits() {
        return bits;
    }

    public boolean has(int bit) {
        return (bits & bit) != 0;
    }

    /** For ITEM, seconds until the item expires, rounded up; -1 if it never expires. */
    public long ttlSeconds() {
        return ttlSeconds;
    }

    /** For a VOTE, returns the code of the {@link Vote}. */
    public byte vote() {
        return vote;
    }

    /**
     * For a VOTE, returns the index of the {@link Part} or command that is the reason for the vote; -1 if there is
     * none.
     */
    public int part() {
        return part;
    }

    /** For LOOKED, returns the time of the partition at which the item expires. */
    public long expiresAtMillis() {
        return expiresAtMillis;
    }

    /** For LOOKED, returns the attributes of the item, see {@code Item.attributes}. */
    public int attributes() {
        return attributes;
    }

    /** For ITEM, returns the length of the item's value, even if the result does not contain the value. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /**
     * For NEEDS_LOG and the ITEM of a fetch, returns the seconds since the last access to the item. The node that
     * answers knows only the accesses that it has served itself.
     */
    public long idleSeconds() {
        return Integer.toUnsignedLong(idleSeconds);
    }
}
