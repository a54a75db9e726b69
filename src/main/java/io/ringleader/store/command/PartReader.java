package io.ringleader.store.command;

/**
 * A cursor over the {@link Part parts} of a transaction. Checks every length before using it. This class is not
 * thread-safe.
 */
public final class PartReader extends ByteCursor {
    public int keyOffset;
    public int keyLength;
    int bits;
    public long cas;
    public long digest;
    public int clientFlags;
    public long exptime;
    public int attributes;
    public long newCas;

    // Only with Part.UPDATE
    public byte op;
    public long delta;

    public PartReader() {
        super("part of a transaction");
    }

    public PartReader reset(byte[] newBuffer, int offset, int length) {
        place(newBuffer, offset, length);
        return this;
    }

    /**
     * Moves to the next part.
     *
     * @return false at the end of the buffer
     * @throws MalformedBytesException if what follows is not a whole, legal part
     */
    public boolean next() {
        if (position == end) {
            return false;
        }
        keyLength = buffer[position++] & 0xff;
        if (keyLength < 1 || keyLength > CommandWriter.MAX_KEY_BYTES) {
            throw new MalformedBytesException(
                    "A part of a transaction has an illegal key length of " + keyLength + ".");
        }
        need(keyLength + 1);
        keyOffset = position;
        position += keyLength;
        bits = buffer[position++] & 0xff;
        cas = has(Part.CAS) ? readLong() : 0;
        digest = has(Part.SAME) ? readLong() : 0;
        if (has(Part.EXACT) && !has(Part.STORE)) {
            need(1);
            op = buffer[position++];
            bits = (bits & ~Part.EXACT) | (op == Op.SET ? Part.STORE | Part.RENEW : Part.UPDATE);
        }
        if (!Part.areLegal(bits)) {
            throw new MalformedBytesException(
                    "A part of a transaction has illegal bits: " + Integer.toHexString(bits) + ".");
        }
        readChange();
        return true;
    }

    private void readChange() {
        valueOffset = position;
        valueLength = 0;
        if (has(Part.UPDATE)) {
            readUpdate();
        } else if (has(Part.STORE)) {
            clientFlags = readInt();
            exptime = has(Part.EXACT) ? readExactExpiry() : readExptime();
            readValue();
        }
        attributes = 0;
        newCas = 0;
        if (has(Part.EXACT | Part.RENEW)) {
            need(1);
            attributes = buffer[position++];
            newCas = readLong();
            if ((attributes & ~ItemAttributes.ALL) != 0 || (has(Part.EXACT) && exptime < 0)) {
                throw new MalformedBytesException(
                        "A part of a transaction stores an item with illegal marks or expiry.");
            }
        }
    }

    private long readExactExpiry() {
        long expiry = readLong();
        if (unixTimes != null && expiry >= Part.FROM_NOW) {
            expiry = expiry - Part.FROM_NOW + unixTimes.partitionMillis();
            ByteWriter.setLong(buffer, position - Long.BYTES, expiry);
        }
        return expiry;
    }

    private void readUpdate() {
        switch (op) {
            case Op.INCR, Op.DECR -> delta = readLong();
            case Op.APPEND, Op.PREPEND -> readValue();
            case Op.TOUCH -> exptime = readExptime();
            default -> throw new MalformedBytesException("A part of a transaction has the illegal update " + op + ".");
        }
    }

    @Override
    long toPartition(long exptime) {
        return unixTimes.ofPartToPartition(exptime);
    }

    /** See {@link Part#needsStartTime}. */
    public boolean needsStartTime() {
        return Part.needStartTime(bits);
    }

    public boolean has(int bit) {
        return (bits & bit) != 0;
    }

    public boolean changes() {
        return has(Part.CHANGES);
    }

    public long hash() {
        return Hash64.hash(buffer, keyOffset, keyLength);
    }
}
