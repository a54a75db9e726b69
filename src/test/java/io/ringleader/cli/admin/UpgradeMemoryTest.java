package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Node 1 of three has a heap of 256 MiB, of which release 0.3.0 gives 154 MiB to items. */
class UpgradeMemoryTest {
    private static final long ROOM_BYTES = 154L << 20;
    private static final long LIMIT_BYTES = 134L << 20;

    private static List<String> obstacles(String release, int fullPercent) throws ConfigException {
        StringBuilder text = new StringBuilder("[cluster]\nname = \"a\"\n");
        for (int id = 1; id <= 3; id++) {
            text.append(
                    "[[node]]\nid = %d\nclient = \"127.0.0.1:1%d\"\npeer = \"127.0.0.1:2%d\"\n".formatted(id, id, id));
        }
        ClusterConfig config = ConfigFile.parse(text.toString(), Path.of("a.toml"));
        long itemBytes = LIMIT_BYTES / 100 * fullPercent;
        Map<String, String> settings = Map.of("release", release, "memory_bytes", "" + ROOM_BYTES, "maxconns", "1365");
        Map<String, String> general = Map.of(
                "bytes", "" + itemBytes,
                "limit_maxbytes", "" + (ROOM_BYTES - itemBytes / 7),
                "fitting_bytes", "" + LIMIT_BYTES);
        return UpgradeMemory.obstacles(
                config,
                List.of(new NodeReport(1, "", Optional.empty(), settings, Map.of(), general, Optional.empty())));
    }

    @Test
    void aNodeThatIsNineTenthsFullMayBeUpgraded() throws ConfigException {
        assertThat(obstacles("0.3.0", 90)).isEmpty();
    }

    @Test
    void aFullNodeIsToldWhichHeapItNeeds() throws ConfigException {
        assertThat(obstacles("0.3.0", 99)).singleElement().asString().containsPattern("Node 1 .*-Xmx2[67].m");
    }

    @Test
    void aNodeOfRelease040LosesNoRoom() throws ConfigException {
        assertThat(obstacles("0.4.0", 99)).isEmpty();
    }
}
