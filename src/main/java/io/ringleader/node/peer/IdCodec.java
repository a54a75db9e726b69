package io.ringleader.node.peer;

import io.ringleader.gateway.FieldCodec;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ChannelIds;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** Encodes and decodes {@link IdMessage}s for {@link PeerCodec}. */
final class IdCodec {
    static final int IN_USE = 74;
    static final int BORROW = 75;
    static final int LENT = 76;

    private IdCodec() {}

    static void write(ByteWriter out, IdMessage message) {
        switch (message) {
            case IdMessage.InUse inUse -> {
                out.putByte(IN_USE);
                FieldCodec.writeBytes(out, inUse.ids().toByteArray());
            }
            case IdMessage.Borrow borrow -> {
                out.putByte(BORROW);
                out.putInt(borrow.link());
                FieldCodec.writeBytes(out, borrow.usedElsewhere().toByteArray());
            }
            case IdMessage.Lent lent -> {
                out.putByte(LENT);
                out.putInt(lent.link());
                out.putInt(lent.id());
                out.putLong(lent.incarnation());
            }
        }
    }

    static IdMessage read(int kind, ByteBuffer in) {
        return switch (kind) {
            case IN_USE -> new IdMessage.InUse(readIds(in));
            case BORROW -> new IdMessage.Borrow(in.getInt(), readIds(in));
            default -> new IdMessage.Lent(in.getInt(), in.getInt(), in.getLong());
        };
    }

    /** Ignores bits that stand for no id. */
    private static BitSet readIds(ByteBuffer in) {
        return BitSet.valueOf(FieldCodec.readBytes(in)).get(0, ChannelIds.PROXIES);
    }
}
