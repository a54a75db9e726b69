package io.ringleader.lab.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.raft.Created;
import io.ringleader.raft.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the log of the example does after a power loss, which killing a process cannot show. */
class StorageTest {
    private static final Created CREATED = Created.voter(1, List.of(1L, 2L));

    @TempDir
    Path directory;

    private Path log;
    private int lastBlock;
    private byte[] whole;

    @BeforeEach
    void writeThreeBlocks() throws IOException {
        log = directory.resolve("log");
        Storage storage = new Storage(directory, CREATED);
        storage.append(List.of(new HardState(1, 1)));
        lastBlock = (int) Files.size(log);
        storage.append(List.of(new HardState(2, 2)));
        whole = Files.readAllBytes(log);
    }

    @Test
    void theLogContinuesBeforeAnIncompleteLastBlock() throws IOException {
        for (int length = lastBlock; length < whole.length; length += 3) {
            Files.write(log, Arrays.copyOf(whole, length));

            new Storage(directory, CREATED).append(List.of(new HardState(3, 1)));

            assertThat(new Storage(directory, CREATED).readLog())
                    .containsExactly(CREATED, new HardState(1, 1), new HardState(3, 1));
        }
    }

    @Test
    void damageBeforeTheLastBlockStopsTheStart() throws IOException {
        for (int at = 0; at < lastBlock; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(log, damaged);

            assertThatIOException()
                    .isThrownBy(() -> new Storage(directory, CREATED))
                    .withMessageContaining("is damaged");
        }
    }

    @Test
    void aReplicaRefusesTheLogOfAnotherReplica() {
        assertThatIOException()
                .isThrownBy(() -> new Storage(directory, Created.voter(2, List.of(1L, 2L))))
                .withMessageContaining("is not the log of");
    }
}
