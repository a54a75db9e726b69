package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests transactions from begin to commit in a simulated cluster. */
class ConversationTest {
    private static final String NO_TRANSACTION = "CLIENT_ERROR no transaction on this connection; if one was begun, the"
            + " connection was lost, and later commands took effect by themselves";

    private final OneThreadCluster cluster = OneThreadCluster.running(1);
    private final TextClient client = cluster.client(1);
    private final TextClient other = cluster.client(2);

    private static String set(String key, String value) {
        return TextClient.set(key, 0, value);
    }

    @Test
    void aRollbackLeavesNothing() {
        client.ask(set("k", "old"));
        client.ask("begin");
        assertThat(client.ask("delete k")).isEqualTo("DELETED");
        assertThat(client.value("k")).isNull();
        assertThat(client.ask("rollback")).isEqualTo("OK");
        assertThat(client.value("k")).isEqualTo("old");
        assertThat(client.ask("commit")).isEqualTo(NO_TRANSACTION);
        assertThat(client.ask("rollback")).isEqualTo(NO_TRANSACTION);
    }

    @Test
    void allCommandsAnswerAsOutside() {
        for (String verb : List.of("outside", "begin")) {
            if (verb.equals("begin")) {
                assertThat(client.ask("flush_all")).isEqualTo("OK");
                assertThat(client.ask("begin")).isEqualTo("OK");
            }
            assertThat(client.ask("add n 5 100 2\r\n10")).isEqualTo("STORED");
            assertThat(client.ask("add n 5 100 2\r\n10")).isEqualTo("NOT_STORED");
            assertThat(client.ask("incr n 5")).isEqualTo("15");
            assertThat(client.ask("decr n 1")).isEqualTo("14");
            assertThat(client.ask("incr missing 5")).isEqualTo("NOT_FOUND");
            assertThat(client.ask("append n 0 0 1\r\n0")).isEqualTo("STORED");
            assertThat(client.ask("prepend n 0 0 1\r\n1")).isEqualTo("STORED");
            assertThat(client.ask("get n missing")).isEqualTo("VALUE n 5 4\r\n1140\r\nEND");
            assertThat(client.ask("touch n 50")).isEqualTo("TOUCHED");
            assertThat(client.ask("mg n t f v s")).isEqualTo("VA 4 t50 f5 s4\r\n1140");
            assertThat(client.ask("gat 0 n")).isEqualTo("VALUE n 5 4\r\n1140\r\nEND");
            assertThat(client.ask("cas n 0 0 1 1\r\nx")).isEqualTo("EXISTS");
            assertThat(client.ask("replace n 0 0 1\r\ny")).isEqualTo("STORED");
            assertThat(client.ask("ms m 1\r\nz")).isEqualTo("HD");
            assertThat(client.ask("md m")).isEqualTo("HD");
            assertThat(client.ask("ma c N0 J7 v")).isEqualTo("VA 1\r\n7");
            String cas = client.ask("gets n").split("\r\n")[0].split(" ")[4];
            assertThat(client.ask("cas n 0 0 1 " + cas + "\r\nx")).isEqualTo("STORED");
            assertThat(client.ask("mn")).isEqualTo("MN");
        }
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(other.value("n")).isEqualTo("x");
        assertThat(other.value("c")).isEqualTo("7");
        assertThat(other.value("m")).isNull();
    }

    @Test
    void aKeyThatChangedSinceItWasReadIsAConflict() {
        client.ask(set("a", "1"));
        client.ask("begin");
        assertThat(client.value("a")).isEqualTo("1");
        assertThat(client.value("b")).isNull();
        client.ask(set("c", "1"));
        other.ask(set("b", "1"));
        assertThat(client.ask("commit")).isEqualTo("CONFLICT b");
        assertThat(other.value("c")).isNull();
        client.ask("begin");
        client.ask("incr a 1");
        other.ask("touch a 100");
        assertThat(client.ask("commit")).isEqualTo("CONFLICT a");
    }

    @Test
    void aReadThatIsRepeatedSeesTheSame() {
        client.ask(set("a", "1"));
        client.ask("begin");
        assertThat(client.value("a")).isEqualTo("1");
        other.ask(set("a", "2"));
        assertThat(client.value("a")).isEqualTo("1");
        assertThat(client.ask("commit")).isEqualTo("CONFLICT a");
    }

    @Test
    void aKeyThatIsOnlyOverwrittenCausesNoConflict() {
        client.ask("begin");
        client.ask(set("a", "1"));
        other.ask(set("a", "2"));
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(other.value("a")).isEqualTo("1");
    }

    @Test
    void anUnansweredErrorForbidsTheCommit() {
        client.ask("begin");
        client.ask(set("a", "1"));
        client.sendOnly("incr a x noreply\r\n");
        assertThat(client.ask("commit"))
                .isEqualTo("CLIENT_ERROR not committed, a command before had an error:"
                        + " CLIENT_ERROR invalid numeric delta argument");
        assertThat(other.value("a")).isNull();
        assertThat(client.ask("commit")).isEqualTo(NO_TRANSACTION);
    }

    @Test
    void anErrorForbidsACommitThatWasSentWithIt() {
        client.ask(set("text", "x"));
        client.send("begin", _ -> {});
        client.send(set("a", "1"), _ -> {});
        client.send("incr text 1", _ -> {});
        assertThat(client.ask("commit"))
                .isEqualTo("CLIENT_ERROR not committed, a command before had an error:"
                        + " CLIENT_ERROR cannot increment or decrement non-numeric value");
        assertThat(other.value("a")).isNull();
    }

    @Test
    void aCommandThatNoTransactionMayHaveIsRefused() {
        client.ask("begin");
        client.ask(set("a", "1"));
        for (String command : List.of("begin", "flush_all", "lru_crawler metadump all", "shutdown")) {
            assertThat(client.ask(command)).as(command).isEqualTo("CLIENT_ERROR cannot be in a transaction");
        }
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
    }

    @Test
    void aLostConnectionRollsBack() {
        client.ask("begin");
        client.ask(set("a", "1"));
        client.close();
        cluster.runMillis(1_000);
        assertThat(other.value("a")).isNull();
        cluster.requireNothingLeftBehind();
    }

    @Test
    void aTransactionThatIsTooLargeIsNotCommitted() {
        int itemBytes = (int) cluster.options().itemMaxBytes;
        client.ask("begin");
        for (int i = 0; i < 8; i++) {
            assertThat(client.ask(set("k" + i, "x".repeat(itemBytes)))).isEqualTo("STORED");
        }
        client.ask(set("more", "x".repeat(itemBytes)));
        assertThat(client.ask(set("k", "x"))).isEqualTo("SERVER_ERROR transaction too large");
        assertThat(client.ask("get k0")).isEqualTo("SERVER_ERROR transaction too large");
        assertThat(client.ask("commit"))
                .isEqualTo("CLIENT_ERROR not committed, a command before had an error:"
                        + " SERVER_ERROR transaction too large");
        assertThat(other.value("k0")).isNull();
    }

    /**
     * Returns a cluster in which a log entry has hardly more room than an item. This is also the case if items may have
     * 8 MiB.
     */
    private static OneThreadCluster clusterOfSmallEntries(int itemBytes) {
        return OneThreadCluster.running(1, options -> {
            options.itemMaxBytes = itemBytes;
            options.batchMaxBytes = itemBytes + (1 << 10);
            options.frameMaxBytes = itemBytes + (5 << 10);
        });
    }

    @Test
    void aTransactionTooLargeForAnEntryIsRefused() {
        int itemBytes = 64 << 10;
        OneThreadCluster small = clusterOfSmallEntries(itemBytes);
        for (int node : small.nodes()) {
            TextClient asking = small.client(node);
            asking.ask("begin");
            asking.ask(set(small.keyOf(0, 1), "x".repeat(itemBytes)));
            asking.ask(set(small.keyOf(0, 2), "x".repeat(itemBytes / 2)));
            assertThat(asking.ask("commit")).isEqualTo("SERVER_ERROR transaction too large");
        }
        assertThat(small.client(1).value(small.keyOf(0, 1))).isNull();
    }

    @Test
    void oneRequestWhoseManyKeysAreTooLargeForAnEntryIsRefused() {
        int itemBytes = 64 << 10;
        OneThreadCluster small = clusterOfSmallEntries(itemBytes);
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < 1_000; i++) {
            commands.append("cas ").append(small.keyOf(0, i)).append(" 0 0 0 1\r\n\r\n");
        }
        int valueBytes = itemBytes - commands.length() - 30;
        commands.append("set ")
                .append(small.keyOf(0, 1_000))
                .append(" 0 0 ")
                .append(valueBytes)
                .append("\r\n")
                .append("x".repeat(valueBytes));
        for (int node : small.nodes()) {
            assertThat(small.client(node).ask(Bank.transaction(commands.toString())))
                    .isEqualTo("SERVER_ERROR object too large for cache");
        }
    }
}
