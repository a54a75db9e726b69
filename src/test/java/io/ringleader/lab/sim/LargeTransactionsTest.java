package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.check.KnownFaults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.memcached.Replies;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the simulator excuses a healthy node that has no memory for a transaction. */
class LargeTransactionsTest {
    private static final String BUSY = "SERVER_ERROR not applied: " + Replies.NO_ROOM;
    private static final String LARGE = "v".repeat(1 << 20);

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.useDefaults(512 << 20));
    private final Scene scene = new Scene(cluster);
    private final Answers answers =
            new Answers(scene, new KnownFaults(scene), new Answers.Load(true, 0, false, 0), node -> {});

    LargeTransactionsTest() {
        answers.promise(cluster.nodes(), 1_000);
    }

    /** Returns the judge of a connection whose transaction waits for the answers to three sets. */
    private TextClient.Listener open(int node, String value) {
        TextClient.Listener judge = answers.at(node);
        judge.sent("begin\r\n", true);
        judge.answered("OK", 0);
        for (int i = 0; i < 3; i++) {
            judge.sent(TextClient.set("k" + i, 0, value) + "\r\n", true);
        }
        return judge;
    }

    private static void commit(TextClient.Listener judge) {
        judge.sent("commit\r\n", true);
        List.of("STORED", "STORED", "STORED", "COMMITTED").forEach(answer -> judge.answered(answer, 0));
    }

    private static void assertNoExcuse(TextClient.Listener judge, String answer) {
        assertThatThrownBy(() -> judge.answered(answer, 0)).hasMessageContaining("A command fails on an ordinary day");
    }

    @Test
    void largeTransactionsAtOneNodeMayRefuseEachOther() {
        cluster.clientHost().judgeWith(answers::at);
        List<String> heard = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            TextClient client = cluster.client(1);
            String set = TextClient.set("k" + i, 0, LARGE);
            List.of("begin", set, set, set, "commit").forEach(command -> client.send(command, heard::add));
        }
        cluster.runUntil(() -> heard.size() == 25, 5_000, "all commands are answered");
        assertThat(heard).contains(BUSY, "COMMITTED");
    }

    @Test
    void aLargeTransactionHasNoExcuseBesideSmallEndedOrDistantTransactions() {
        commit(open(1, LARGE));
        open(1, "small");
        open(2, LARGE);
        assertNoExcuse(open(1, LARGE), BUSY);
    }

    @Test
    void largeTransactionsExcuseNoOtherCommandAndNoOtherError() {
        TextClient.Listener committed = open(1, LARGE);
        open(1, LARGE);
        assertNoExcuse(open(1, "small"), BUSY);
        assertNoExcuse(open(1, LARGE), "SERVER_ERROR not applied: busy, other transactions hold its keys");
        commit(committed);
        committed.sent(TextClient.set("plain", 0, LARGE) + "\r\n", true);
        assertNoExcuse(committed, BUSY);
    }
}
