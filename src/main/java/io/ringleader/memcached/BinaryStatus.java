package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;

/** The status of a binary response, with the text that memcached sends as the body of an error. */
enum BinaryStatus {
    OK(0x00, ""),
    NOT_FOUND(0x01, "Not found"),
    EXISTS(0x02, "Data exists for key."),
    TOO_LARGE(0x03, "Too large."),
    INVALID(0x04, "Invalid arguments"),
    NOT_STORED(0x05, "Not stored."),
    NON_NUMERIC(0x06, "Non-numeric server-side value for incr or decr"),
    AUTH_FAILURE(0x20, "Auth failure."),
    /** The login continues: the client has to send its name and password next. */
    AUTH_CONTINUE(0x21, ""),
    UNKNOWN_COMMAND(0x81, "Unknown command"),
    OUT_OF_MEMORY_STORING(0x82, "Out of memory allocating item"),
    OUT_OF_MEMORY_COUNTING(0x82, "Out of memory incrementing value"),
    /**
     * The values that a batch of commands returns would take too much memory. The partition must remember these values,
     * in case it has to answer the batch again. The binary protocol of memcached has no such error.
     */
    OUT_OF_MEMORY_READING(0x82, "Out of memory writing get response"),
    /** The command has failed, but it may have taken effect, at least in part. */
    UNCERTAIN(0x84, ""),
    /** The command has not taken effect, for example because its partition has no leader. */
    BUSY(0x85, "");

    private final int code;
    private final byte[] text;

    BinaryStatus(int code, String text) {
        this.code = code;
        this.text = BinaryPacket.text(text);
    }

    int code() {
        return code;
    }

    /** Returns a complete response with the text of this status as its body. */
    byte[] response(Opcode opcode, int opaque) {
        ByteWriter out = new ByteWriter(BinaryPacket.HEADER_BYTES + text.length);
        write(opcode.code(), opaque, out);
        return out.toByteArray();
    }

    /** Writes a complete response with the text of this status as its body. */
    void write(int opcode, int opaque, ByteWriter out) {
        BinaryPacket.response(opcode, code, opaque, text, out);
    }
}
