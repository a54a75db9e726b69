package io.ringleader.gateway;

import io.ringleader.store.command.ByteWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the fields of messages that begin with their length. */
public final class FieldCodec {
    private FieldCodec() {}

    public static void writeBytes(ByteWriter out, byte[] bytes) {
        out.putInt(bytes.length);
        out.putValue(bytes, 0, bytes.length);
    }

    public static List<Integer> readNodes(ByteBuffer in) {
        List<Integer> nodes = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            nodes.add(in.getInt());
        }
        return nodes;
    }

    private static int readLength(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }

    /** Like {@link #readBytes}, but returns a view of the input instead of a copy. */
    static ByteBuffer viewBytes(ByteBuffer in) {
        int length = readLength(in);
        in.position(in.position() + length);
        return in.slice(in.position() - length, length);
    }

    public static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[readLength(in)];
        in.get(bytes);
        return bytes;
    }
}
