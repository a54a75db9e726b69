package io.ringleader.store;

import static io.ringleader.store.Participant.set;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.item.Item;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotDecoderTest {
    private final Participant here = new Participant(7).itemMaxBytes(1 << 20).partitionMaxBytes(1 << 30);
    private final List<String> keys = new ArrayList<>();

    private PartitionStore readUnlocked() throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(Results.snapshot(here.store.beginCapture(true)));
        return new SnapshotDecoder(7, 1, in::read).readUnlocked(this::note);
    }

    private void note(Item item) {
        keys.add(new String(item.data(), item.keyOffset(), item.keyLength(), ISO_8859_1));
    }

    @Test
    void onlyTheItemsOfLockedKeysStayInMemory() throws IOException {
        here.plain(Command.set("small", "1"), Command.set("large", "1".repeat(40_000)), Command.set("locked", "1"));
        assertThat(here.prepare(1, set("locked", "2"))).isEqualTo("YES");
        assertThat(readUnlocked().itemCount()).isOne();
        assertThat(keys).containsExactlyInAnyOrder("small", "large");
    }

    @Test
    void noExpiredItemIsPassed() throws IOException {
        for (int key = 0; key < 1_000; key++) {
            here.plain(Command.set("key" + key, 0, 1, "1"));
        }
        here.advanceMillis(2_000).plain(Command.set("lasting", "1"));
        assertThat(here.store.itemCount()).isGreaterThan(1);
        readUnlocked();
        assertThat(keys).containsExactly("lasting");
    }

    @Test
    void noFlushedItemIsPassed() throws IOException {
        here.plain(IntStream.range(0, 2_000)
                .mapToObj(i -> Command.set("page:" + i, "1"))
                .toArray(Command[]::new));
        here.plain(Command.set("lasting", "1"));
        here.flushCache(0, new CachePrefixes(List.of("page:"), List.of()));
        assertThat(here.store.itemCount()).isGreaterThan(1);
        readUnlocked();
        assertThat(keys).containsExactly("lasting");
    }
}
