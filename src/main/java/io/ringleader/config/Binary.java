package io.ringleader.config;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Turns the records of this package into bytes and back. */
final class Binary {
    interface Writing {
        void write(DataOutputStream out) throws IOException;
    }

    interface Reading<T> {
        T read(DataInputStream in) throws IOException;
    }

    private Binary() {}

    static byte[] encode(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            writing.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException("A text is too long for its record.", e);
        }
        return bytes.toByteArray();
    }

    /**
     * @param what the name of the record in a message, such as "A ring record"
     * @throws IllegalArgumentException if the bytes are no such record; the message says what is wrong
     */
    static <T> T decode(String what, byte[] bytes, Reading<T> reading) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            T record = reading.read(in);
            if (in.available() > 0) {
                throw new IllegalArgumentException("There are " + in.available() + " bytes behind its end.");
            }
            return record;
        } catch (EOFException e) {
            throw new IllegalArgumentException(
                    what + " cannot be read: it is cut off after " + bytes.length + " bytes.", e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(what + " cannot be read: " + e.getMessage(), e);
        }
    }
}
