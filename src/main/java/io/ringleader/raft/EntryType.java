package io.ringleader.raft;

/** What a log entry contains. The code of a type must never change, because files and messages contain it. */
public enum EntryType {
    /**
     * An entry without a payload. A new leader appends it at the start of its term, so that an entry of its own term is
     * committed soon. Only then does the leader know which entries are committed (§8, §5.4.2).
     */
    NOOP(1),
    /** A batch of commands for the state machine. Raft does not read it. */
    COMMANDS(2),
    /** A {@link Configuration} (§6). The state machine does not use it. */
    CONFIGURATION(3);

    private final byte code;

    EntryType(int code) {
        this.code = (byte) code;
    }

    /** Returns the number that stands for this type in files and messages. */
    public byte code() {
        return code;
    }

    /**
     * Returns the type with this code.
     *
     * @throws IllegalArgumentException if no type has the code
     */
    public static EntryType ofCode(byte code) {
        for (EntryType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException(
                "No log entry type has the code " + code + "; known are 1 (NOOP), 2 (COMMANDS) and 3 (CONFIGURATION).");
    }
}
