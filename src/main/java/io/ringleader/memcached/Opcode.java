package io.ringleader.memcached;

/** The requests of the binary protocol, and the body that each must have. */
enum Opcode {
    GET(0x00, Shape.KEY, Operation.GET),
    SET(0x01, Shape.STORE, Operation.SET),
    ADD(0x02, Shape.STORE, Operation.ADD),
    REPLACE(0x03, Shape.STORE, Operation.REPLACE),
    DELETE(0x04, Shape.KEY, Operation.DELETE),
    INCREMENT(0x05, Shape.DELTA, Operation.INCR),
    DECREMENT(0x06, Shape.DELTA, Operation.DECR),
    QUIT(0x07, Shape.BARE, null),
    FLUSH(0x08, Shape.FLUSH, Operation.FLUSH_ALL),
    GETQ(0x09, Shape.KEY, Operation.GET),
    NOOP(0x0a, Shape.BARE, null),
    VERSION(0x0b, Shape.BARE, null),
    GETK(0x0c, Shape.KEY, Operation.GET),
    GETKQ(0x0d, Shape.KEY, Operation.GET),
    APPEND(0x0e, Shape.EXTEND, Operation.APPEND),
    PREPEND(0x0f, Shape.EXTEND, Operation.PREPEND),
    STAT(0x10, Shape.STAT, null),
    SETQ(0x11, Shape.STORE, Operation.SET),
    ADDQ(0x12, Shape.STORE, Operation.ADD),
    REPLACEQ(0x13, Shape.STORE, Operation.REPLACE),
    DELETEQ(0x14, Shape.KEY, Operation.DELETE),
    INCREMENTQ(0x15, Shape.DELTA, Operation.INCR),
    DECREMENTQ(0x16, Shape.DELTA, Operation.DECR),
    QUITQ(0x17, Shape.BARE, null),
    FLUSHQ(0x18, Shape.FLUSH, Operation.FLUSH_ALL),
    APPENDQ(0x19, Shape.EXTEND, Operation.APPEND),
    PREPENDQ(0x1a, Shape.EXTEND, Operation.PREPEND),
    VERBOSITY(0x1b, Shape.VERBOSITY, null),
    TOUCH(0x1c, Shape.TOUCH, Operation.TOUCH),
    GAT(0x1d, Shape.TOUCH, Operation.GAT),
    GATQ(0x1e, Shape.TOUCH, Operation.GAT),
    SASL_LIST(0x20, Shape.BARE, null),
    SASL_AUTH(0x21, Shape.EXTEND, null),
    SASL_STEP(0x22, Shape.EXTEND, null),
    GATK(0x23, Shape.TOUCH, Operation.GAT),
    GATKQ(0x24, Shape.TOUCH, Operation.GAT),
    /** memcached does not have this request, but hosted services do. */
    CONFIG_GET(0x60, Shape.KEY, null);

    /** The parts of the body, and the length of the extras. */
    private enum Shape {
        BARE(0, false, false),
        KEY(0, true, false),
        /** Extras: flags, exptime. */
        STORE(8, true, true),
        EXTEND(0, true, true),
        /** Extras: delta, initial value, exptime. */
        DELTA(BinaryPacket.EXTRAS_MAX_BYTES, true, false),
        /** Extras: exptime. */
        TOUCH(4, true, false),
        /** Extras: none, or exptime. */
        FLUSH(4, false, false),
        /** Extras: the level. */
        VERBOSITY(4, false, false),
        /** The key, if there is one, says which statistics the client wants. */
        STAT(0, true, false);

        final int extrasBytes;
        final boolean hasKey;
        final boolean hasValue;

        Shape(int extrasBytes, boolean hasKey, boolean hasValue) {
            this.extrasBytes = extrasBytes;
            this.hasKey = hasKey;
            this.hasValue = hasValue;
        }
    }

    private static final Opcode[] BY_CODE = byCode();

    private final int code;
    private final Shape shape;
    /** Null if the request never reaches the store. */
    private final Operation operation;

    private final boolean quiet;
    private final boolean returnsKey;

    Opcode(int code, Shape shape, Operation operation) {
        this.code = code;
        this.shape = shape;
        this.operation = operation;
        this.quiet = name().endsWith("Q");
        this.returnsKey = name().startsWith("GETK") || name().startsWith("GATK");
    }

    int code() {
        return code;
    }

    Operation operation() {
        return operation;
    }

    /**
     * Returns the operation of a request whose header contains the cas id {@code cas}; 0 means that the client sent no
     * cas id. With a cas id, set, add and replace store the value only if the item has the same cas id.
     */
    Operation operationWith(long cas) {
        return cas != 0 && shape == Shape.STORE ? Operation.CAS : operation;
    }

    /**
     * Whether the request is quiet. A quiet get is not answered if it misses. Other quiet requests are not answered if
     * they succeed.
     */
    boolean isQuiet() {
        return quiet;
    }

    /** Whether the reply contains the key, even for a miss. */
    boolean returnsKey() {
        return returnsKey;
    }

    /** Whether clients may send this request before they have logged in. */
    boolean isForAll() {
        return this == VERSION || isSasl();
    }

    /** Whether this request is part of a login. */
    boolean isSasl() {
        return this == SASL_LIST || this == SASL_AUTH || this == SASL_STEP;
    }

    /** Whether the extras, if there are any, end in an exptime. */
    boolean hasExptime() {
        return operation != null && shape.extrasBytes > 0;
    }

    /** Whether a body with these parts is valid for this request. */
    boolean accepts(int extrasBytes, int keyBytes, long valueBytes) {
        boolean extras = extrasBytes == shape.extrasBytes || (shape == Shape.FLUSH && extrasBytes == 0);
        boolean key = shape.hasKey ? keyBytes > 0 || shape == Shape.STAT : keyBytes == 0;
        return extras && key && (shape.hasValue || valueBytes == 0);
    }

    /** Null if there is no such opcode. */
    static Opcode of(int code) {
        return code < BY_CODE.length ? BY_CODE[code] : null;
    }

    private static Opcode[] byCode() {
        Opcode[] table = new Opcode[CONFIG_GET.code + 1];
        for (Opcode opcode : values()) {
            table[opcode.code] = opcode;
        }
        return table;
    }
}
