package io.ringleader.store.command;

/**
 * Reads encoded commands one after the other (see {@link CommandWriter}). Allocates nothing: it returns keys and values
 * as offsets into the buffer. Checks every length before using it. This class is not thread-safe.
 *
 * <p>A method such as {@link #cas} returns 0 if the current command has no such operand. But before you use the operand
 * of an option, such as {@link #newCas}, check with {@link #has} whether the command has this option. Otherwise you may
 * get the operand of an earlier command.
 */
public final class CommandReader extends ByteCursor {
    private byte op;
    private int valueLimit;
    private int keyOffset;
    private int keyLength;
    private int clientFlags;
    private long exptime;
    private long cas;
    private long delta;
    private int options;
    private byte mode;
    private long newCas;
    private long vivifyExptime;
    private long recacheExptime;
    private long initial;

    public CommandReader() {
        super("command");
    }

    /** Places the reader before the first command in the bytes [offset, offset + length). */
    public CommandReader reset(byte[] newBuffer, int offset, int length) {
        place(newBuffer, offset, length);
        return this;
    }

    /**
     * Makes the reader convert Unix times to the time of the partition. When the reader reads a Unix time, it replaces
     * this time in the buffer by the converted time.
     */
    CommandReader replace(UnixTimes times) {
        unixTimes = times;
        return this;
    }

    /**
     * Moves to the next command.
     *
     * @return false at the end of the buffer
     * @throws MalformedBytesException if what follows is not a whole, known command
     */
    public boolean next() {
        if (position == end) {
            return false;
        }
        need(2);
        valueLimit = buffer[position] == Op.LIMIT ? readLimit() : Integer.MAX_VALUE;
        op = buffer[position];
        if (!Op.isKnown(op)) {
            throw new MalformedBytesException("There is an " + Op.name(op) + " at offset " + position + ".");
        }
        keyLength = buffer[position + 1] & 0xff;
        boolean isKeyless =
                Op.isFlush(op) || op == Op.RING || op == Op.DIGEST || op == Op.CLOSE || Op.isOfTransaction(op);
        boolean legal = isKeyless ? keyLength == 0 : keyLength >= 1 && keyLength <= CommandWriter.MAX_KEY_BYTES;
        if (!legal) {
            throw new MalformedBytesException("The command " + Op.name(op) + " at offset " + position
                    + " has an illegal key length of " + keyLength + ".");
        }
        position += 2;
        keyOffset = position;
        need(keyLength);
        position += keyLength;
        readOperands();
        return true;
    }

    private int readLimit() {
        int at = position++;
        int limit = readInt();
        need(2);
        if (limit < 0 || (buffer[position] != Op.GAT && buffer[position] != Op.FETCH)) {
            throw new MalformedBytesException(
                    "The LIMIT at offset " + at + " is negative, or is not followed by a GAT or FETCH.");
        }
        return limit;
    }

    private void clearOperands() {
        clientFlags = 0;
        exptime = 0;
        cas = 0;
        delta = 0;
        valueOffset = position;
        valueLength = 0;
        options = 0;
        mode = 0;
    }

    private void readOperands() {
        clearOperands();
        if (Op.isGeneral(op)) {
            readGeneral();
            return;
        }
        switch (op) {
            case Op.GET, Op.DELETE, Op.LOOK -> {}
            case Op.GAT, Op.TOUCH, Op.FLUSH_ALL -> exptime = readExptime();
            case Op.FLUSH_CACHE -> {
                exptime = readExptime();
                readValue();
                prefixes();
            }
            case Op.INCR -> delta = readLong();
            case Op.DECR -> {
                options = Options.SUBTRACT;
                delta = readLong();
            }
            case Op.APPEND, Op.PREPEND -> {
                mode = op;
                readValue();
            }
            case Op.SET, Op.ADD, Op.REPLACE -> readStore();
            case Op.SET_OR_REMOVE -> {
                op = Op.SET;
                options = Options.REMOVE_IF_REFUSED;
                readStore();
            }
            case Op.CAS -> {
                mode = Op.SET;
                options = Options.COMPARE;
                clientFlags = readInt();
                exptime = readExptime();
                cas = readLong();
                readValue();
            }
            case Op.PREPARE, Op.COMMIT, Op.ABORT, Op.WITHDRAW, Op.SETTLE, Op.FORGET, Op.RUN -> readValue();
            case Op.HOLD -> {
                delta = readInt();
                exptime = readInt();
                if (delta < 1 || exptime < 0) {
                    throw new MalformedBytesException(
                            "The command HOLD has an illegal name or time: " + delta + ", " + exptime + ".");
                }
            }
            case Op.DIGEST -> {
                cas = readLong();
                readValue();
                if (valueLength != 0 && valueLength != StateDigest.BYTES) {
                    throw new MalformedBytesException("A DIGEST has " + valueLength + " bytes.");
                }
            }
            case Op.RING -> {
                cas = readLong();
                readValue();
            }
            case Op.CLOSE -> {
                cas = readLong();
                readValue();
                Closure.decode(buffer, valueOffset, valueLength);
            }
            case Op.RAISE_CAS, Op.EVICT -> cas = readLong();
            default -> throw new IllegalStateException("There is no layout for " + Op.name(op) + ".");
        }
    }

    private void readStore() {
        mode = op;
        clientFlags = readInt();
        exptime = readExptime();
        readValue();
    }

    private void readGeneral() {
        need(Short.BYTES);
        options = (buffer[position] & 0xff) << Byte.SIZE | (buffer[position + 1] & 0xff);
        position += Short.BYTES;
        if (!Options.areLegal(op, options)) {
            throw new MalformedBytesException("The command " + Op.name(op) + " with its key at offset " + keyOffset
                    + " has options that are not for it: " + Integer.toHexString(options) + ".");
        }
        if (op == Op.STORE) {
            need(1);
            mode = buffer[position++];
            if (!ItemCommand.isMode(mode)) {
                throw new MalformedBytesException("The command STORE with its key at offset " + keyOffset
                        + " has an illegal mode of " + mode + ".");
            }
            clientFlags = readInt();
        }
        cas = operand(Options.COMPARE);
        newCas = operand(Options.NEW_CAS);
        exptime = exptimeOperand(Options.TOUCH);
        vivifyExptime = exptimeOperand(Options.VIVIFY);
        recacheExptime = exptimeOperand(Options.RECACHE);
        delta = operand(Options.WATCH);
        initial = operand(Options.WATCH);
        if (op == Op.ARITHMETIC) {
            delta = readLong();
            initial = operand(Options.VIVIFY);
        }
        if (op == Op.STORE) {
            readValue();
        }
    }

    private long operand(int option) {
        return has(option) ? readLong() : 0;
    }

    private long exptimeOperand(int option) {
        return has(option) ? readExptime() : 0;
    }

    public byte op() {
        return op;
    }

    /** Returns the {@link Op#LIMIT} of the command; {@code Integer.MAX_VALUE} if it has none. */
    public int valueLimit() {
        return valueLimit;
    }

    public int keyOffset() {
        return keyOffset;
    }

    public int keyLength() {
        return keyLength;
    }

    public long keyHash() {
        return Hash64.hash(buffer(), keyOffset(), keyLength());
    }

    /**
     * Returns the prefixes of a {@link Op#FLUSH_CACHE}.
     *
     * @throws MalformedBytesException if they are not legal
     */
    public CachePrefixes prefixes() {
        return CachePrefixes.decode(buffer, valueOffset, valueLength);
    }

    public int clientFlags() {
        return clientFlags;
    }

    /**
     * Checks the body of an entry of a transaction, see {@link TransactionCommands}. {@link #next} does not check it.
     *
     * @throws MalformedBytesException if the body is not legal
     */
    void validateTransaction() {
        if (op != Op.HOLD && op != Op.RAISE_CAS) {
            TransactionCommands.validate(op, buffer, valueOffset, valueLength, unixTimes);
        }
    }

    /**
     * Returns the expiry as a memcached client sends it, see {@link CommandWriter}. For a {@link Op#HOLD}, returns its
     * duration in milliseconds.
     */
    public long exptime() {
        return exptime;
    }

    /**
     * Returns the cas id that the item must have. For a RING or CLOSE, returns the version of the ring record. For a DIGEST,
     * returns the index of the entry that the digest is about. For a RAISE_CAS, returns a number: all later cas ids of
     * the partition must be higher.
     */
    public long cas() {
        return cas;
    }

    /**
     * Returns the number to add or subtract, unsigned. For a {@link Op#HOLD}, returns the number that identifies the
     * hold. For a fetch, returns the first operand of {@link Options#WATCH}; {@link #initial} returns the second.
     */
    public long delta() {
        return delta;
    }

    /** All {@link Options} of the command. */
    public int options() {
        return options;
    }

    /** Returns whether the command has this option, one of {@link Options}. */
    public boolean has(int option) {
        return (options & option) != 0;
    }

    /** Returns whether the command can be answered without the log, see {@link Options#isRead}. */
    public boolean isRead() {
        return Options.isRead(op, options);
    }

    /**
     * Returns how the command stores its value: the code of SET, ADD, REPLACE, APPEND or PREPEND. For a CAS, this is
     * SET. Returns 0 if the command does not store a value.
     */
    public byte mode() {
        return mode;
    }

    public long newCas() {
        return newCas;
    }

    public long vivifyExptime() {
        return vivifyExptime;
    }

    public long recacheExptime() {
        return recacheExptime;
    }

    /** The number that arithmetic stores if there is no item, unsigned. */
    public long initial() {
        return initial;
    }
}
