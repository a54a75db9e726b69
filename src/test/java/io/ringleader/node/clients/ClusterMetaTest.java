package io.ringleader.node.clients;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the meta commands in a simulated cluster. */
class ClusterMetaTest {
    @Test
    void metaCommandsAreCountedByWhatTheyDo() {
        OneThreadCluster cluster = onePartition(104);
        TextClient client = cluster.client(1);
        RawClient watcher = new RawClient(cluster, 1, "watch fetchers mutations\r\n");
        cluster.runUntil(() -> watcher.text().startsWith("OK"), 10_000, "the watch has begun");
        List<String> commands = List.of(
                "ms a 1\r\n1",
                "ms a 1 C9\r\n1",
                "mg a v",
                "mg a v T30",
                "mg none",
                "ma a",
                "ma none MD",
                "me a",
                "md a",
                "md a",
                "mn",
                "mg a !",
                "get a");
        cluster.askAll(client, commands);
        assertThat(client.ask("stats").split("\r\n"))
                .contains(
                        "STAT cmd_meta 10",
                        "STAT cmd_set 2",
                        "STAT cas_badval 1",
                        "STAT cmd_get 4",
                        "STAT get_hits 2",
                        "STAT get_misses 2",
                        "STAT touch_hits 1",
                        "STAT incr_hits 1",
                        "STAT decr_misses 1",
                        "STAT delete_hits 1",
                        "STAT delete_misses 1");
        assertThat(client.ask("stats reset")).isEqualTo("RESET");
        assertThat(client.ask("stats")).contains("STAT cmd_meta 0\r\n");
    }

    @Test
    void theTimeLeftIsThatOfNowEvenIfNothingWasWrittenSince() {
        OneThreadCluster cluster = onePartition(102);
        TextClient client = cluster.client(1);
        client.ask("ms a 1 T100\r\n1");
        cluster.runMillis(20_500);
        assertThat(cluster.client(2).ask("mg a t l")).isIn("HD t80 l20", "HD t80 l21");
    }

    @Test
    void aReadThatWinsIsBeforeThoseBehindIt() {
        OneThreadCluster cluster = onePartition(104);
        TextClient client = cluster.client(cluster.followerOf(0));
        client.ask("ms a 1\r\n1");
        client.ask("md a I");
        List<String> answers = cluster.askAll(client, List.of("mg a h", "get a", "mg a h", "me a", "mn"));
        assertThat(answers.subList(0, 3)).containsExactly("HD h0 X W", "VALUE a 0 1\r\n1\r\nEND", "HD h1 Z X");
        assertThat(answers.get(3)).contains(" fetch=yes ");
        cluster.requireNothingLeftBehind();
    }

    /** Each stale item needs the log, so these reads become a run, which also contains the gets between them. */
    @Test
    void aPipelineWinsEachStaleItemOnce() {
        OneThreadCluster cluster = OneThreadCluster.running(31);
        TextClient writer = cluster.client(1);
        StringBuilder reads = new StringBuilder();
        for (int i = 0; i < 20; i++) {
            writer.ask(TextClient.set("stale" + i, 0, "v"));
            writer.ask("md stale" + i + " I");
            reads.append("mg stale" + i + "\r\nget none1 none2\r\nmg stale" + i + "\r\n");
        }
        String heard = cluster.askRaw(2, reads + "mn\r\n", "MN\r\n");
        assertThat(heard).isEqualTo("HD X W\r\nEND\r\nHD Z X\r\n".repeat(20) + "MN\r\n");
    }
}
