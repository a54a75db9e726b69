package io.ringleader.cli.importer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.ring.Ring;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ImportBatchesTest {
    private static void addUntilItFails(ImportBatches batches) throws IOException, InterruptedException {
        while (true) {
            batches.add(new ItemRecord(new byte[] {'k'}, 0, ItemRecord.NEVER, false, new byte[0]), 1);
        }
    }

    @Test
    @Timeout(60)
    void anImportEndsAfterAFailureEvenWithOnePartition() throws Exception {
        try (ScriptedServer memcached = new ScriptedServer(request -> null);
                ScriptedServer cluster = new ScriptedServer(request -> "EN");
                ImportBatches batches = new ImportBatches(Ring.build(List.of(1), 1, 1, 64, 1.25))) {
            batches.add(new ImportWorker(
                    Optional.of(new Memcached(memcached.target(), "1.6.18", 0, 0, true)),
                    List.of(cluster.target()),
                    0,
                    Optional.empty(),
                    false,
                    new ImportTally()));

            assertThatThrownBy(() -> addUntilItFails(batches)).hasMessageContaining("it closed the connection");
            assertThatThrownBy(batches::finish).hasMessageContaining("it closed the connection");
        }
    }
}
