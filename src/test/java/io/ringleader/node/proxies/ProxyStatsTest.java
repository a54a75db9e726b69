package io.ringleader.node.proxies;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.session.NodeOnlyCommands;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A proxy has no items, but does not pretend that the cluster is empty. */
class ProxyStatsTest {
    private static final int VALUE_BYTES = 10_000;
    private static final String VALUE = "v".repeat(VALUE_BYTES);
    private static final String NO_MEMORY = "SERVER_ERROR out of memory storing object";

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {
        options.nodes = 1;
        options.itemMaxBytes = VALUE_BYTES;
        options.memoryBytes = 10 * VALUE_BYTES;
    });
    private final TextClient client = new SimProxy(cluster, 1).client();

    /** Returns how many writes were refused. */
    private int fillMemory() {
        int refused = 0;
        for (int i = 0; i < 20; i++) {
            refused += client.ask(TextClient.set("k" + i, 0, VALUE)).equals(NO_MEMORY) ? 1 : 0;
        }
        assertThat(refused).isBetween(1, 19);
        return refused;
    }

    @Test
    void writesAndCommitsWithoutMemoryAreCounted() {
        int refused = fillMemory();
        client.sendOnly("set quiet 0 0 " + VALUE_BYTES + " noreply\r\n" + VALUE + "\r\n");
        assertThat(cluster.askAll(client, List.of("begin", TextClient.set("new", 0, VALUE), "commit")))
                .endsWith(NO_MEMORY);
        assertThat(client.ask("stats")).contains("STAT store_no_memory " + (refused + 2) + "\r\n");
    }

    @Test
    void otherRefusalsDoNotCountAsAFullMemory() {
        client.ask(TextClient.set("k", 0, VALUE));
        client.ask(TextClient.set("k", 0, VALUE + "v"));
        client.ask("add k 0 0 1\r\nv");
        assertThat(client.ask("stats")).contains("STAT store_too_large 1\r\n", "STAT store_no_memory 0\r\n");
    }

    @Test
    void aResetForgetsTheRefusals() {
        fillMemory();
        client.ask("stats reset");
        assertThat(client.ask("stats")).contains("STAT store_no_memory 0\r\n");
    }

    @Test
    void aClientThatListsKeysFindsAClassAndThenAnErrorThatPhpNotices() {
        assertThat(client.ask("stats items")).contains("STAT items:1:number ");
        assertThat(client.ask("stats slabs")).contains("STAT 1:chunk_size ");
        assertThat(List.of(client.ask("stats cachedump 1 0"), client.ask("lru_crawler metadump all")))
                .containsOnly("ERROR " + NodeOnlyCommands.ONLY_AT_NODES);
    }

    @Test
    void onlyAnArgumentThatNodesKnowIsSentToTheNodes() {
        for (String argument : List.of("conns", "raft", "recovery", "ring", "memory", "transactions", "digests")) {
            assertThat(client.ask("stats " + argument)).isEqualTo("SERVER_ERROR " + NodeOnlyCommands.ONLY_AT_NODES);
        }
        for (String unknown : List.of("stats nonsense", "stats extstore")) {
            assertThat(List.of(client.ask(unknown), cluster.client(1).ask(unknown)))
                    .containsOnly("ERROR");
        }
    }

    @Test
    void noStatisticThatClientsDivideByIsZero() {
        for (TextClient asker : List.of(client, cluster.client(1))) {
            assertThat(asker.ask("stats") + asker.ask("stats settings") + asker.ask("stats slabs"))
                    .contains("STAT limit_maxbytes ", "STAT maxbytes ", "STAT 1:total_chunks ")
                    .doesNotContainPattern("STAT (uptime|(limit_)?maxbytes|max_connections|maxconns|(num_)?threads"
                            + "|item_size_max|(1:)?chunk_size|1:total_pages|1:total_chunks) 0\r\n");
        }
    }

    @Test
    void aWatcherSeesTheCommandsOfTheClientsOfItsProxy() {
        SimProxy proxy = new SimProxy(cluster, 2).awaitReady();
        RawClient watcher = new RawClient(proxy, "watch fetchers mutations\r\n");
        cluster.runMillis(100);
        TextClient application = proxy.client();
        application.ask(TextClient.set("seen", 0, "v"));
        application.ask("get seen");
        cluster.runMillis(100);
        assertThat(watcher.text())
                .startsWith("OK\r\n")
                .contains("type=item_store key=seen status=stored", "type=item_get key=seen status=found");
        assertThat(application.ask("stats")).contains("STAT log_watchers 1\r\n", "STAT log_watcher_sent 2\r\n");
    }
}
