package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullMemoryWarningTest {
    /** Stores more pages than fit, and returns the warnings. The keys have no colon behind "pages". */
    private static List<String> warningsWith(String... prefixes) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.memoryBytes = 110_000;
            options.cachePrefixes = List.of(prefixes);
        });
        cluster.runMillis(2_000);
        try (CapturedLog log = new CapturedLog(FullMemoryWarning.class)) {
            TextClient client = cluster.client(1);
            for (int i = 0; i < 120; i++) {
                client.ask(TextClient.set("pages" + i, 0, "x".repeat(1_000)));
            }
            return log.warnings();
        }
    }

    @Test
    void aFullNodeSaysThatItsCachePrefixesMatchNothing() {
        assertThat(warningsWith("pages:"))
                .first()
                .asString()
                .contains("The cache prefixes [\"pages:\"] match only 0 of these bytes", "ringleader keys");
    }

    @Test
    void aFullNodeWithoutCachePrefixesDoesNotBlameThem() {
        assertThat(warningsWith()).first().asString().doesNotContain("match only");
    }
}
