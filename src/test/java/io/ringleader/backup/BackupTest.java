package io.ringleader.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.it.KeptBytes;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupTest {
    private static byte[] record(String key, String value) {
        return ByteBuffer.allocate(19 + key.length() + value.length())
                .putShort((short) key.length())
                .putInt(7)
                .putLong(1_700_000_000_000L)
                .put((byte) 1)
                .putInt(value.length())
                .put(key.getBytes(StandardCharsets.US_ASCII))
                .put(value.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    private static byte[] backup() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out);
        writer.begin("orchard", 123);
        writer.beginPartition(0, 5, 40);
        writer.items(record("apple", "red"));
        writer.items(record("pear", "green"));
        writer.endPartition();
        writer.beginPartition(1, 0, 17);
        writer.endPartition();
        writer.end();
        return out.toByteArray();
    }

    private static Summary read(byte[] file, List<ItemRecord> items) throws IOException {
        return BackupReader.read(new ByteArrayInputStream(file), items::add);
    }

    @Test
    void aBackupIsReadAsItWasWritten() throws IOException {
        List<ItemRecord> items = new ArrayList<>();

        assertThat(read(backup(), items)).isEqualTo(new Summary("orchard", 123, 2, 2, 8, 40));
        assertThat(items)
                .extracting(item -> new String(item.key(), StandardCharsets.US_ASCII))
                .containsExactly("apple", "pear");
        assertThat(items.get(1).value()).isEqualTo("green".getBytes(StandardCharsets.US_ASCII));
        assertThat(items.get(1).flags()).isEqualTo(7);
        assertThat(items.get(1).expiresAtMillis()).isEqualTo(1_700_000_000_000L);
        assertThat(items.get(1).stale()).isTrue();
    }

    @Test
    void aBackupOfRelease010IsRead() throws IOException {
        assertThat(read(KeptBytes.of("backup"), new ArrayList<>())).isEqualTo(new Summary("orchard", 123, 2, 2, 8, 0));
    }

    @Test
    void theBytesOfABackupNeverChange() throws IOException {
        KeptBytes.assertKept("backup 2", backup());
    }

    @Test
    void everyChangedByteIsNoticed() throws IOException {
        byte[] whole = backup();
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= 0x10;
            assertThatThrownBy(() -> read(damaged, new ArrayList<>()))
                    .as("byte %d", i)
                    .isInstanceOf(BackupException.class);
        }
    }

    @Test
    void aTruncatedBackupIsRefused() throws IOException {
        byte[] whole = backup();
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> read(cut, new ArrayList<>())).isInstanceOf(BackupException.class);
        }
    }

    @Test
    void bytesAfterTheEndAreRefused() throws IOException {
        byte[] whole = backup();
        assertThatThrownBy(() -> read(Arrays.copyOf(whole, whole.length + 1), new ArrayList<>()))
                .hasMessageContaining("there is something behind its end");
    }
}
