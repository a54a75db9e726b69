package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import java.util.Random;

/** Accounts in several partitions of a cluster. Transfers between the accounts never change their sum. */
public final class Bank {
    public static final int ACCOUNTS = 6;

    /** A transaction that gives the keys a, b and c the value "new". */
    public static final String SETS_A_B_C =
            transaction("set a 0 0 3\r\nnew", "set b 0 0 3\r\nnew", "set c 0 0 3\r\nnew");

    private final OneThreadCluster cluster;
    private final Random random;
    public int transferred;
    public int refused;
    public int failed;

    public Bank(OneThreadCluster cluster, long seed) {
        this.cluster = cluster;
        random = new Random(seed);
        for (int i = 0; i < ACCOUNTS; i++) {
            assertThat(cluster.client(1).ask(TextClient.set("a" + i, 0, "100"))).isEqualTo("STORED");
        }
    }

    /** Returns a transaction with these commands. Either all of them take effect, or none of them does. */
    public static String transaction(String... commands) {
        return TextClient.set("ringleader:transaction", 0, String.join("\r\n", commands) + "\r\n")
                .replaceFirst("set", "append");
    }

    public void transfer(TextClient client, int times) {
        if (times == 0) {
            return;
        }
        int from = random.nextInt(ACCOUNTS);
        int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        client.send("gets a" + from + " a" + to, found -> {
            String[] lines = found.split("\r\n");
            if (lines.length != 5) {
                failed++;
                transfer(client, times - 1);
                return;
            }
            String[] commands = {change(lines[0], lines[1], -1), change(lines[2], lines[3], 1)};
            client.send(transaction(commands), answer -> {
                transferred += answer.equals("STORED") ? 1 : 0;
                refused += answer.equals("NOT_STORED") ? 1 : 0;
                failed += answer.startsWith("SERVER_ERROR") ? 1 : 0;
                transfer(client, times - 1);
            });
        });
    }

    private static String change(String item, String value, int by) {
        String[] words = item.split(" ");
        String changed = Integer.toString(Integer.parseInt(value) + by);
        return "cas " + words[1] + " 0 0 " + changed.length() + " " + words[4] + "\r\n" + changed;
    }

    public void requireSum(int node) {
        int sum = 0;
        for (int i = 0; i < ACCOUNTS; i++) {
            sum += Integer.parseInt(cluster.client(node).value("a" + i));
        }
        assertThat(sum).isEqualTo(100 * ACCOUNTS);
    }
}
