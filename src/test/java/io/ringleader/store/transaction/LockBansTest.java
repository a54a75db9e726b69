package io.ringleader.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ByteWriter;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class LockBansTest {
    /** As release 0.9.0 writes the holds of the holders 2 and 1, and the awaited keys of the channels 1 and 2. */
    private static final byte[] RELEASED = HexFormat.of()
            .parseHex("00000004"
                    + "fffffffe00000000000000000000000000000020"
                    + "ffffffff00000000000000000000000000000010"
                    + "00000001000000000000000a00000000000003e8"
                    + "00000002000000000000000b00000000000003e8");

    private final LockBans bans = new LockBans(hash -> {});

    @Test
    void holdsAndAwaitedKeysKeepTheirReleasedBytes() {
        bans.await(2, 0xb, 0);
        bans.hold(1, 0, 0x10);
        bans.await(1, 0xa, 0);
        bans.hold(2, 0, 0x20);
        ByteWriter out = new ByteWriter();
        bans.writeTo(out);
        assertThat(out.toByteArray()).isEqualTo(RELEASED);
    }

    @Test
    void loadedHoldsEndWithoutTheAwaitedKeysOfChannelsWithTheSameIds() {
        bans.readFrom(new FieldReader(RELEASED));
        assertThat(bans.covers(0xc)).isTrue();
        bans.endHold(1);
        bans.endHold(2);
        assertThat(bans.covers(0xc)).isFalse();
        assertThat(bans.covers(0xa)).isTrue();
    }
}
