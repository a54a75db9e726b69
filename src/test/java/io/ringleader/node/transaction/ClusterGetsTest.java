package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client reads all accounts of a {@link Bank} while transactions overwrite them. */
class ClusterGetsTest {
    private static final int ALL_MONEY = 100 * Bank.ACCOUNTS;
    private static final String GET_ALL = "get "
            + String.join(
                    " ",
                    IntStream.range(0, Bank.ACCOUNTS)
                            .mapToObj(account -> "a" + account)
                            .toList());

    private final OneThreadCluster cluster = OneThreadCluster.running(7);
    private final List<Integer> sums = new ArrayList<>();
    private int overwritten;

    ClusterGetsTest() {
        new Bank(cluster, 7); // opens the accounts
        cluster.world().latency(100_000, 3_000_000);
    }

    private void readAgainAndAgain(TextClient client) {
        client.send(GET_ALL, answer -> {
            sums.add(answer.lines()
                    .filter(line -> line.matches("\\d+"))
                    .mapToInt(Integer::parseInt)
                    .sum());
            readAgainAndAgain(client);
        });
    }

    /** Sets two accounts in one transaction, again and again. */
    private void overwriteAgainAndAgain(TextClient client, int account) {
        int next = (account + 1) % Bank.ACCOUNTS;
        String transaction = Bank.transaction("set a" + account + " 0 0 3\r\n100", "set a" + next + " 0 0 3\r\n100");
        client.send(transaction, answer -> {
            overwritten += answer.equals("STORED") ? 1 : 0;
            overwriteAgainAndAgain(client, next);
        });
    }

    @Tag("check")
    @Test
    void aGetEndsEvenIfTransactionsChangeItsKeysAllTheTime() {
        for (int account = 0; account < Bank.ACCOUNTS; account++) {
            overwriteAgainAndAgain(cluster.client(1 + account % 3), account);
        }
        readAgainAndAgain(cluster.client(1));
        cluster.runMillis(3_000);
        assertThat(sums).hasSizeGreaterThan(10).containsOnly(ALL_MONEY);
        assertThat(overwritten).isGreaterThan(100);
    }
}
