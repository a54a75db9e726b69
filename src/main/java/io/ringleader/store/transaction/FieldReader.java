package io.ringleader.store.transaction;

import io.ringleader.store.command.ByteCursor;
import io.ringleader.store.command.MalformedBytesException;
import java.util.Arrays;

/** Reads what a snapshot contains about transactions, field by field, and checks every length. */
final class FieldReader extends ByteCursor {
    FieldReader(byte[] bytes) {
        super("record of a transaction");
        place(bytes, 0, bytes.length);
    }

    int readByte() {
        need(1);
        return buffer[position++] & 0xff;
    }

    /**
     * Reads how many elements follow. Throws an exception if the remaining bytes are too few for them.
     *
     * @param eachBytes the smallest size of an element
     */
    int readCount(int eachBytes) {
        int count = readInt();
        if (count < 0 || count > (end - position) / eachBytes) {
            throw new MalformedBytesException("A record of a transaction has an illegal count of " + count + ".");
        }
        return count;
    }

    byte[] readBytes() {
        readValue();
        return Arrays.copyOfRange(buffer, valueOffset, valueOffset + valueLength);
    }

    boolean isAtEnd() {
        return position == end;
    }
}
