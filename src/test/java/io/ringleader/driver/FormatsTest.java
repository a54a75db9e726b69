package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.HardState;
import io.ringleader.raft.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the bytes that this release writes. A change needs a new number, and code that reads the old format. */
class FormatsTest {
    private static final Configuration VOTERS = new Configuration(0, List.of(1L));

    @TempDir
    Path directory;

    private String hexOf(String file) throws IOException {
        return HexFormat.of().formatHex(Files.readAllBytes(directory.resolve(file)));
    }

    @Test
    void theLogKeepsItsBytes() throws IOException {
        new LogFile(directory, () -> 0x0102030405060708L).replace(List.of(new HardState(2, 3)));
        assertThat(hexOf("log"))
                .isEqualTo("0201020304050607080000000000000032db561865"
                        + "000000117bc856235c6da0a70100000000000000020000000000000003");
    }

    @Test
    void aSnapshotKeepsItsBytes() throws IOException {
        new SnapshotFiles(directory).save(7, VOTERS, new Blobs());
        assertThat(hexOf("snapshot-7")).isEqualTo("01c4bc44ee0000001200000000000000000100000000000000010000000000");
    }

    @Test
    void aReportKeepsItsBytes() {
        Frame report = new Frame.Status(1, new ReplicaStatus(2, 3, true, 4, 5));
        assertThat(HexFormat.of().formatHex(report.encode()))
                .isEqualTo("03000000000000000100000000000000020000000000000003" + "0100000000000000040000000000000005");
        assertThat(Frame.decode(report.encode())).isEqualTo(report);
    }

    @Test
    void aForwardedCommandAndItsReplyKeepTheirBytes() {
        Frame.Forward forward = new Frame.Forward(1, 2, 3, new byte[] {9});
        Frame reply = forward.accepted(4, 5);
        assertThat(HexFormat.of().formatHex(forward.encode()))
                .isEqualTo("0400000000000000010000000000000002000000000000000309");
        assertThat(HexFormat.of().formatHex(reply.encode()))
                .isEqualTo("050000000000000001000000000000000300000000000000040000000000000005");
        assertThat(Frame.decode(forward.encode())).usingRecursiveComparison().isEqualTo(forward);
        assertThat(Frame.decode(reply.encode())).isEqualTo(reply);
    }

    @Test
    void everyFlippedBitOfASnapshotIsNoticed() throws IOException {
        SnapshotFiles files = new SnapshotFiles(directory);
        files.save(7, VOTERS, new Blobs());
        byte[] whole = files.readChunk(7, 0, 1 << 20).orElseThrow().data();
        for (int at = 0; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            files.beginIncoming();
            files.appendIncoming(damaged);
            assertThat(files.acceptIncoming(8)).isEmpty();
            Files.write(directory.resolve("snapshot-7"), damaged);
            assertThatIOException().isThrownBy(() -> files.load(7, new Blobs())).withMessageContaining("is damaged");
        }
    }
}
