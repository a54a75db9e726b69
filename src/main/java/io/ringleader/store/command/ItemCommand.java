package io.ringleader.store.command;

/**
 * Builds a fetch, store, remove or arithmetic command, option by option, and appends it to a batch. "Command" in
 * store/README.md has the layout.
 *
 * <p>The same command can be written more than once. The methods that begin a command reset the options. This class is
 * not thread-safe.
 */
public final class ItemCommand {
    private byte op = Op.FETCH;
    private int options;
    private byte mode;
    private int clientFlags;
    private long cas;
    private long newCas;
    private long exptime;
    private long vivifyExptime;
    private long recacheExptime;
    private long delta;
    private long initial;

    /** Begins a fetch. Result: ITEM, MISS, OUT_OF_MEMORY. A fetch without the log can also return NEEDS_LOG. */
    public ItemCommand fetch() {
        return begin(Op.FETCH);
    }

    /**
     * Begins a store. Append and prepend keep the flags and the expiry of the present item. Result: ITEM (with the new
     * cas id and size), NOT_STORED, EXISTS, NOT_FOUND, TOO_LARGE, OUT_OF_MEMORY.
     *
     * @param newMode {@link Op#SET}, ADD, REPLACE, APPEND or PREPEND
     */
    public ItemCommand store(byte newMode, int newClientFlags) {
        if (!isMode(newMode)) {
            throw new IllegalArgumentException(Op.name(newMode) + " is not a way to store a value.");
        }
        begin(Op.STORE);
        mode = newMode;
        clientFlags = newClientFlags;
        return this;
    }

    /** Begins a removal. Result: DELETED, NOT_FOUND, EXISTS. */
    public ItemCommand remove() {
        return begin(Op.REMOVE);
    }

    /**
     * Begins an addition; with {@link Options#SUBTRACT} a subtraction. Result: ITEM (with the number), NOT_FOUND,
     * EXISTS, NON_NUMERIC, TOO_LARGE, OUT_OF_MEMORY.
     *
     * @param newDelta unsigned
     */
    public ItemCommand arithmetic(long newDelta) {
        begin(Op.ARITHMETIC);
        delta = newDelta;
        return this;
    }

    private ItemCommand begin(byte newOp) {
        op = newOp;
        options = 0;
        initial = 0;
        return this;
    }

    /** Adds options that have no operand. */
    public ItemCommand with(int moreOptions) {
        options |= moreOptions;
        return this;
    }

    public ItemCommand compare(long expectedCas) {
        cas = expectedCas;
        return with(Options.COMPARE);
    }

    public ItemCommand newCas(long casToGive) {
        newCas = casToGive;
        return with(Options.NEW_CAS);
    }

    public ItemCommand touch(long newExptime) {
        exptime = newExptime;
        return with(Options.TOUCH);
    }

    public ItemCommand vivify(long exptimeOfNew) {
        vivifyExptime = exptimeOfNew;
        return with(Options.VIVIFY);
    }

    public ItemCommand recache(long exptimeToReach) {
        recacheExptime = exptimeToReach;
        return with(Options.RECACHE);
    }

    public ItemCommand watch(long missedChances, long readId) {
        delta = missedChances;
        initial = readId;
        return with(Options.WATCH);
    }

    /**
     * Sets the number that arithmetic with {@link Options#VIVIFY} stores if there is no item. Without this call, it is
     * 0.
     *
     * @param number unsigned
     */
    public ItemCommand initial(long number) {
        initial = number;
        return this;
    }

    /** Returns the operation: {@link Op#FETCH}, STORE, REMOVE or ARITHMETIC. */
    public byte op() {
        return op;
    }

    /** Whether the command can be answered without the log. */
    public boolean isRead() {
        // The leader converts a Unix time to the time of the partition when the command enters the log. So a command
        // with a Unix time cannot be answered without the log.
        boolean hasUnixTime = (options & Options.RECACHE) != 0 && recacheExptime > UnixTimes.MAX_RELATIVE_SECONDS;
        return Options.isRead(op, options) && !hasUnixTime;
    }

    /** Whether the command is an append that compares no cas id. */
    public boolean isAppend() {
        return op == Op.STORE && mode == Op.APPEND && (options & Options.COMPARE) == 0;
    }

    /** Whether the command is an add. */
    public boolean isAdd() {
        return op == Op.STORE && mode == Op.ADD;
    }

    /** Whether the command stores a value, or creates the item if it is missing. */
    public boolean mayStore() {
        return op == Op.STORE || (options & Options.VIVIFY) != 0;
    }

    /** The exptime that the item gets; 0 if the command has none. */
    public long exptime() {
        return (options & Options.TOUCH) == 0 ? 0 : exptime;
    }

    /** Appends a command that is not a store. */
    public void writeTo(ByteWriter w, byte[] key, int keyOffset, int keyLength) {
        if (op == Op.STORE) {
            throw new IllegalArgumentException("A store is written with its value.");
        }
        writeHead(w, key, keyOffset, keyLength);
    }

    /** Appends a store with its value. */
    public void writeTo(
            ByteWriter w, byte[] key, int keyOffset, int keyLength, byte[] value, int valueOffset, int valueLength) {
        if (op != Op.STORE) {
            throw new IllegalArgumentException("A " + Op.name(op) + " has no value.");
        }
        writeHead(w, key, keyOffset, keyLength);
        w.putInt(valueLength);
        w.putBytes(value, valueOffset, valueLength);
    }

    private void writeHead(ByteWriter w, byte[] key, int keyOffset, int keyLength) {
        if (!Options.areLegal(op, options)) {
            throw new IllegalArgumentException(
                    "The options " + Integer.toHexString(options) + " are not all for " + Op.name(op) + ".");
        }
        CommandWriter.key(w, op, key, keyOffset, keyLength);
        w.putByte(options >> 8);
        w.putByte(options);
        if (op == Op.STORE) {
            w.putByte(mode);
            w.putInt(clientFlags);
        }
        operand(w, Options.COMPARE, cas);
        operand(w, Options.NEW_CAS, newCas);
        operand(w, Options.TOUCH, exptime);
        operand(w, Options.VIVIFY, vivifyExptime);
        operand(w, Options.RECACHE, recacheExptime);
        operand(w, Options.WATCH, delta);
        operand(w, Options.WATCH, initial);
        if (op == Op.ARITHMETIC) {
            w.putLong(delta);
            operand(w, Options.VIVIFY, initial);
        }
    }

    private void operand(ByteWriter w, int option, long value) {
        if ((options & option) != 0) {
            w.putLong(value);
        }
    }

    static boolean isMode(byte mode) {
        return switch (mode) {
            case Op.SET, Op.ADD, Op.REPLACE, Op.APPEND, Op.PREPEND -> true;
            default -> false;
        };
    }
}
