package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions with incr, decr, append, prepend and touch, through a proxy. The keys a and b are in different partitions. */
class UpdatesInOneRequestTest {
    private static final long DAY_SECONDS = 24 * 60 * 60;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final TextClient client = new SimProxy(cluster, 1).awaitReady().client();
    private final String a = cluster.keyOf(0, 0);
    private final String b = cluster.keyOf(1, 0);

    private String transact(String... commands) {
        return client.ask(Bank.transaction(commands));
    }

    private void store(String key, String value) {
        assertThat(client.ask(TextClient.set(key, 0, value))).isEqualTo("STORED");
    }

    private String valueOf(String key) {
        return TextClient.items(client.ask("get " + key)).get(0).value();
    }

    private String casOf(String key) {
        return "" + TextClient.items(client.ask("gets " + key)).get(0).casId();
    }

    /** Returns all that a client sees after the command: the value, the flags, the expiry, the marks, and whether the cas id is new. */
    private List<String> effectOf(String command, String value, boolean inTransaction) {
        client.ask("ms " + a + " " + value.length() + " F7 T100\r\n" + value);
        client.ask("md " + a + " I");
        client.ask("mg " + a + " v"); // wins the right to renew the stale item
        String casBefore = casOf(a);
        client.ask(inTransaction ? Bank.transaction(command, "delete " + b) : command);
        return List.of(client.ask("mg " + a + " v f t"), "" + casOf(a).equals(casBefore));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "incr K 1",
                "incr K 900",
                "decr K 60",
                "append K 3 5 2\r\nxy",
                "prepend K 3 5 2\r\nxy",
                "touch K 50",
                "touch K 0"
            })
    void anUpdateHasTheEffectOfThePlainCommand(String pattern) {
        String command = pattern.replace("K", a);
        for (String value : List.of("100", " +100 apples", "9223372036854775807")) {
            assertThat(effectOf(command, value, true)).isEqualTo(effectOf(command, value, false));
        }
    }

    @Test
    void aTransferNeverOverdrawsAnAccount() {
        store(a, "100");
        store(b, "100");
        assertThat(Stream.generate(() -> transact("decr " + a + " 50", "incr " + b + " 50"))
                        .limit(3))
                .containsExactly("STORED", "STORED", "NOT_STORED");
        assertThat(List.of(valueOf(a).strip(), valueOf(b))).containsExactly("0", "200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"incr K 1", "decr K 0", "append K 0 0 1\r\nx", "prepend K 0 0 1\r\nx", "touch K 5"})
    void aMissingKeyRefusesTheTransaction(String pattern) {
        store(b, "1");
        assertThat(transact("incr " + b + " 1", pattern.replace("K", a))).isEqualTo("NOT_STORED");
        assertThat(valueOf(b)).isEqualTo("1");
    }

    @Test
    void anErrorNamesTheValueThatIsNoNumber() {
        store(a, "text");
        store(b, "1");
        assertThat(transact("incr " + b + " 1", "decr " + a + " 1"))
                .isEqualTo("CLIENT_ERROR cannot increment or decrement non-numeric value of " + a);
        assertThat(valueOf(b)).isEqualTo("1");
    }

    @Test
    void aNumberDoesNotWrapAround() {
        store(a, "18446744073709551614");
        assertThat(transact("incr " + a + " 1")).isEqualTo("STORED");
        assertThat(transact("incr " + a + " 1"))
                .isEqualTo("CLIENT_ERROR cannot increment " + a + " beyond 18446744073709551615");
    }

    @Test
    void aValueDoesNotGrowBeyondTheLimit() {
        String longest = "x".repeat((int) cluster.config().limits().itemMaxBytes());
        store(a, longest);
        assertThat(transact("append " + a + " 0 0 1\r\nx")).isEqualTo("SERVER_ERROR object too large for cache");
        assertThat(valueOf(a)).isEqualTo(longest);
    }

    @Test
    void onlyTheHolderRenewsAndReleasesALock() {
        store(a, "me");
        String token = casOf(a);
        assertThat(transact("check " + a + " " + token, "touch " + a + " 60")).isEqualTo("STORED");
        assertThat(transact("delete " + a, "check " + a + " 1" + token)).isEqualTo("NOT_STORED");
        assertThat(transact("delete " + a, "check " + a + " " + token)).isEqualTo("STORED");
        assertThat(client.ask("get " + a)).isEqualTo("END");
    }

    @Test
    void aCheckThatContradictsItsChangeRefusesTheTransaction() {
        store(a, "1");
        String token = casOf(a);
        assertThat(transact("check " + a + " 0", "incr " + a + " 1")).isEqualTo("NOT_STORED");
        assertThat(transact("check " + a + " " + token, "add " + a + " 0 0 1\r\nx"))
                .isEqualTo("NOT_STORED");
        assertThat(transact("check " + a + " 1" + token, "cas " + a + " 0 0 1 " + token + "\r\nx"))
                .isEqualTo("NOT_STORED");
        assertThat(transact("cas " + a + " 0 0 1 1" + token + "\r\nx", "check " + a + " " + token))
                .isEqualTo("NOT_STORED");
    }

    @Test
    void aTouchedNameStillStopsItsTransaction() {
        store(b, "1");
        transact("once " + a + " 60", "incr " + b + " 1");
        transact("touch " + a + " 600");
        assertThat(transact("once " + a + " 60", "incr " + b + " 1")).isEqualTo("STORED");
        assertThat(valueOf(b)).isEqualTo("2");
    }

    private long secondsOfNameAfter(long exptime) {
        assertThat(transact("once " + a + " " + exptime)).isEqualTo("STORED");
        return Long.parseLong(client.ask("mg " + a + " t").substring("HD t".length()));
    }

    @ParameterizedTest
    @ValueSource(longs = {30 * DAY_SECONDS, 30 * DAY_SECONDS + 1, 90 * DAY_SECONDS, 999_999_999})
    void aNameLastsForItsDuration(long seconds) {
        assertThat(secondsOfNameAfter(seconds)).isBetween(seconds, seconds + 1);
    }

    @Test
    void aLargerNumberIsADateForANameToo() {
        long seconds = 90 * DAY_SECONDS;
        assertThat(secondsOfNameAfter(cluster.clock(1).wallMillis() / 1_000 + seconds))
                .isBetween(seconds - 2, seconds + 2);
    }
}
