package io.ringleader.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.QuietLog;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Lists and deletes keys in a simulated cluster with more nodes than replicas. */
@Tag("long")
@ExtendWith(QuietLog.class)
class KeysInAClusterTest {
    private final StringWriter notes = new StringWriter();
    private final PrintWriter terminal = new PrintWriter(notes, true);
    private SimCluster cluster;
    private Members members;

    private void start(long seed, Consumer<ClusterOptions> change) {
        ClusterOptions options = new ClusterOptions();
        options.nodes = 5;
        options.partitions = 8;
        change.accept(options);
        cluster = new SimCluster(seed, options).start().awaitLeaders();
        members = Members.of(cluster.file(cluster.ring()), new Terminal(cluster, 600_000));
    }

    /** Returns the keys that were stored. */
    private List<String> store(String prefix, int count, int bytes) {
        TextClient client = cluster.client(2);
        List<String> stored = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String key = prefix + i;
            client.send(TextClient.set(key, 0, "x".repeat(bytes)), answer -> {
                if (answer.equals("STORED")) {
                    stored.add(key);
                }
            });
        }
        cluster.runUntil(() -> client.waiting() == 0, 60_000, "all sets are answered");
        client.close();
        return stored;
    }

    private List<String> list(String prefix) throws IOException, InterruptedException {
        List<String> keys = new ArrayList<>();
        try (KeyList list = KeyList.fetch(members, prefix.getBytes(UTF_8), terminal)) {
            list.forEach(key -> keys.add(new String(key.key(), UTF_8)));
            assertThat(list.totals().items()).isEqualTo(keys.size());
        }
        return keys;
    }

    private void delete(String prefix, Runnable afterEachWindow) throws IOException, InterruptedException {
        try (KeyList list = KeyList.fetch(members, prefix.getBytes(UTF_8), terminal)) {
            new Deletion(members, members.find().nodes(), terminal).run(list, done -> afterEachWindow.run());
        }
    }

    @Test
    void oneAddressIsEnoughToListEachKeyOnce() throws Exception {
        start(1, options -> {});
        List<String> stored = store("a:", 200, 1);
        store("ab:", 50, 1);
        NodeTarget third = members.given().get(2);
        NodeTarget unnamed = new NodeTarget(0, third.name(), third.address(), third.outside());
        members = new Members(Optional.empty(), List.of(unnamed), Optional.empty(), members.outside());
        assertThat(list("a:")).containsExactlyInAnyOrderElementsOf(stored);
    }

    @Test
    void eachKeyIsListedOnceWheneverANodeDies() throws Exception {
        start(2, options -> {});
        List<String> stored = store("k".repeat(240), 12_000, 1);
        for (int sixth = 1; sixth < 6; sixth++) {
            long beganMillis = cluster.nowMillis();
            list("k");
            long listMillis = cluster.nowMillis() - beganMillis;
            cluster.runMillis(1_000); // otherwise the next list would first give transactions their turn
            int leader = cluster.leaderOf(7);
            cluster.world().after(listMillis * sixth / 6, () -> cluster.kill(leader));
            assertThat(list("k")).hasSameSizeAs(stored).doesNotHaveDuplicates();
            cluster.runUntil(() -> !cluster.isUp(leader), 10_000, "the node is dead");
            cluster.start(leader);
            cluster.awaitLeaders().runMillis(2_000);
        }
        assertThat(notes.toString()).contains("The list reads from");
    }

    @Test
    void aDeletionGoesOnWhenItsNodeDiesAndKeepsOtherKeys() throws Exception {
        start(3, options -> {});
        store("a:", 2_500, 1);
        List<String> kept = store("a", 100, 1);
        delete("a:", () -> {
            if (cluster.isUp(1)) {
                cluster.kill(1);
            }
        });
        assertThat(notes.toString()).contains("The deletion tries again");
        assertThat(list("")).containsExactlyInAnyOrderElementsOf(kept);
    }

    @Test
    void aFullClusterTakesWritesAgainAfterADeletion() throws Exception {
        start(4, options -> options.memoryBytes = 1 << 20);
        List<String> stored = store("a:", 1_000, 4_000);
        assertThat(stored).hasSizeBetween(100, 999);
        assertThat(list("a:")).containsExactlyInAnyOrderElementsOf(stored);
        delete("a:", () -> {});
        cluster.runMillis(1_000);
        assertThat(store("b:", 50, 4_000)).hasSize(50);
    }

    @Test
    void aListWithoutAllPartitionsFails() {
        start(5, options -> options.replicas = 1);
        cluster.kill(cluster.leaderOf(7));
        assertThatThrownBy(() -> list("")).isInstanceOf(IOException.class);
        assertThat(notes.toString()).contains("The list waits for the cluster");
    }

    @Test
    void aFileOfAnotherClusterIsRefused() {
        start(6, options -> {});
        members = new Members(Optional.of("staging"), members.given(), members.login(), members.outside());
        assertThatThrownBy(() -> list(""))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("not to the cluster staging");
    }
}
