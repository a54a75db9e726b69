package io.ringleader.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.ring.Ring;
import io.ringleader.store.Result;
import io.ringleader.store.Vote;
import io.ringleader.verify.sim.TextClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests {@code flush_all} in a simulated cluster while clients send transactions. */
class ClusterFlushTest {
    private static final int TRANSACTIONS = 60;

    private final ClientSide side = new ClientSide();
    private int begun;
    private int ended;

    /** Sets pairs of keys in two partitions, one transaction after the other. */
    private void setPairs(TextClient client, List<String> ones, List<String> others) {
        if (begun == ones.size()) {
            return;
        }
        String[] sets = {"set " + ones.get(begun) + " 0 0 1\r\n1", "set " + others.get(begun) + " 0 0 1\r\n1"};
        begun++;
        client.send(Bank.transaction(sets), answer -> {
            ended++;
            setPairs(client, ones, others);
        });
    }

    private static List<String> keys(OneThreadCluster cluster, int partition) {
        Ring ring = cluster.config().ring();
        return IntStream.range(0, 100 * TRANSACTIONS)
                .mapToObj(i -> "k" + i)
                .filter(key -> ring.partitionOf(key.getBytes(US_ASCII), 0, key.length()) == partition)
                .limit(TRANSACTIONS)
                .toList();
    }

    /** Sends a {@code flush_all} while clients send transactions. Returns whether the answer was OK. */
    private boolean flushBesideTransactions(OneThreadCluster cluster, Runnable meanwhile) {
        begun = 0;
        ended = 0;
        List<String> ones = keys(cluster, 0);
        List<String> others = keys(cluster, 1);
        for (int i = 0; i < 4; i++) {
            setPairs(cluster.client(1), ones, others);
        }
        cluster.runMillis(20);
        String[] flushed = {""};
        cluster.client(2).send("flush_all", answer -> flushed[0] = answer);
        meanwhile.run();
        cluster.runUntil(() -> ended == TRANSACTIONS && !flushed[0].isEmpty(), 60_000, "all is answered");
        cluster.runMillis(3_000);
        boolean isOk = flushed[0].equals("OK");
        TextClient reader = cluster.client(2);
        for (int i = 0; i < TRANSACTIONS && isOk; i++) {
            assertThat(reader.value(ones.get(i)) == null)
                    .as("pair %d", i)
                    .isEqualTo(reader.value(others.get(i)) == null);
        }
        return isOk;
    }

    @Test
    void aFlushThatOutlivesALeaderLeavesNoTransactionInPart() {
        int done = 0;
        for (int seed = 1; seed <= 10; seed++) {
            OneThreadCluster cluster = new OneThreadCluster(seed).start().awaitLeaders();
            cluster.world().latency(500_000, 3_000_000);
            int delayMillis = seed;
            boolean isOk = flushBesideTransactions(cluster, () -> {
                cluster.runMillis(delayMillis);
                cluster.crash(3);
            });
            done += isOk ? 1 : 0;
        }
        assertThat(done).isPositive();
    }

    private void vote(byte vote) {
        side.respond(BatchResult.ok(side.next().request().id(), 1, new byte[] {Result.VOTE, vote, 0, 0, 0, 0}));
    }

    @Test
    void aFlushIsNoSuccessIfTransactionsWereLetInTooEarly() {
        ClientSide.Client client = side.client().says("flush_all\r\n");
        vote(Vote.YES);
        vote(Vote.YES);
        side.answer(side.next(), Result.OK);
        side.answer(side.next(), Result.OK);
        vote(Vote.YES);
        assertThat(client.heard()).isEmpty();
        vote(Vote.NOTHING);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown, part of a transaction may be left");
    }
}
