package io.ringleader.node.transaction;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.Part;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an exptime means in a transaction, through a proxy. The key and the balance are in different partitions. */
class ExptimesInOneRequestTest {
    private static final long DAY_SECONDS = 24 * 60 * 60;
    private static final long NINETY_DAYS = 90 * DAY_SECONDS;
    private static final String REFUSED = "CLIENT_ERROR transaction line 1: the name would expire at once";

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final TextClient client = new SimProxy(cluster, 1).awaitReady().client();
    private final String key = cluster.keyOf(0, 0);
    private final String balance = cluster.keyOf(1, 0);

    @BeforeEach
    void storeBalance() {
        assertThat(client.ask(TextClient.set(balance, 0, "900"))).isEqualTo("STORED");
    }

    private long nowSeconds() {
        return cluster.clock(1).wallMillis() / 1_000;
    }

    private long secondsLeft() {
        String answer = client.ask("mg " + key + " t");
        assertThat(answer).startsWith("HD t");
        return Long.parseLong(answer.substring("HD t".length()));
    }

    private String pay(TextClient through, long exptimeOfName) {
        return through.ask(Bank.transaction("once " + key + " " + exptimeOfName, "decr " + balance + " 100"));
    }

    /** Executes the command in a transaction, with this exptime in place of T. */
    private long secondsLeftAfter(String pattern, long exptime) {
        client.ask(pattern.startsWith("add") ? "delete " + key : TextClient.set(key, 0, "old"));
        String cas = pattern.startsWith("cas")
                ? TextClient.items(client.ask("gets " + key)).get(0).casId()
                : "";
        String command = pattern.replace("T", "" + exptime).replace("C", cas).replace("K", key);
        assertThat(client.ask(Bank.transaction(command, "incr " + balance + " 1")))
                .isEqualTo("STORED");
        return secondsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {"add K 0 T 1\r\nx", "touch K T"})
    void fiftyYearsInSecondsChangeNothing(String pattern) {
        String command = pattern.replace("T", "" + 50 * 365 * DAY_SECONDS).replace("K", key);
        assertThat(client.ask(Bank.transaction("decr " + balance + " 100", command)))
                .startsWith("CLIENT_ERROR transaction line 2: the exptime 1576800000 is a Unix time over a year ago");
        assertThat(client.value(balance)).isEqualTo("900");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"set K 0 T 1\r\nx", "add K 0 T 1\r\nx", "replace K 0 T 1\r\nx", "cas K 0 T 1 C\r\nx", "touch K T"
            })
    void eachCommandTakesDurationsBelowOneBillionAndDatesAbove(String pattern) {
        for (long seconds : List.of(30 * DAY_SECONDS, 30 * DAY_SECONDS + 1, NINETY_DAYS, 999_999_999L)) {
            assertThat(secondsLeftAfter(pattern, seconds)).isBetween(seconds - 1, seconds + 1);
        }
        for (long seconds : List.of(NINETY_DAYS, 25 * 365 * DAY_SECONDS, 100 * 365 * DAY_SECONDS)) {
            assertThat(secondsLeftAfter(pattern, nowSeconds() + seconds)).isBetween(seconds - 2, seconds + 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, (int) (MachineClock.WALL_ORIGIN_MILLIS / 1_000 - 364 * DAY_SECONDS)})
    void anItemMayStillExpireAtOnce(int exptime) {
        client.ask(TextClient.set(key, 0, "old"));
        assertThat(client.ask(Bank.transaction(TextClient.set(key, exptime, "x"))))
                .isEqualTo("STORED");
        assertThat(client.value(key)).isNull();
    }

    @Test
    void plainCommandsPipelinesAndBeginKeepTheRuleOfMemcached() {
        String set = TextClient.set(key, (int) NINETY_DAYS, "x");
        String add = TextClient.store("add", key, (int) NINETY_DAYS, "x");
        String incr = "incr " + balance + " 1";
        for (List<String> commands : List.of(
                List.of(set),
                List.of(incr, add, incr, set, incr),
                List.of("begin", set, incr, "commit"),
                List.of("begin", "touch " + key + " " + NINETY_DAYS, incr, "commit"))) {
            client.ask(TextClient.set(key, 0, "old"));
            cluster.askAll(client, commands);
            assertThat(client.value(key)).as("after %s", commands).isNull();
        }
    }

    @Test
    void aDateAfterBeginStaysADate() {
        cluster.askAll(
                client, List.of("begin", TextClient.set(key, (int) (nowSeconds() + NINETY_DAYS), "x"), "commit"));
        assertThat(secondsLeft()).isBetween(NINETY_DAYS - 2, NINETY_DAYS + 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 1_000_000_000, 50 * 365 * DAY_SECONDS})
    void aNameThatWouldBeGoneAtOnceChangesNothing(long exptime) {
        assertThat(pay(client, exptime)).startsWith(REFUSED);
        assertThat(client.value(balance)).isEqualTo("900");
    }

    @Test
    void aRepeatedRequestWhoseDateHasPassedIsNotPaidAgain() {
        long date = nowSeconds() + 3;
        assertThat(pay(client, date)).isEqualTo("STORED");
        assertThat(pay(client, date)).isEqualTo("STORED");
        cluster.runMillis(5_000);
        assertThat(pay(client, date))
                .startsWith(REFUSED)
                .endsWith("an earlier request with this name may have taken effect");
        assertThat(client.value(balance)).isEqualTo("800");
    }

    @Test
    void aGatewayWhoseClockIsAheadRefusesTheDateThatItWouldDrop() {
        long date = nowSeconds() + 60;
        cluster.skew(2, 3_600_000);
        assertThat(pay(cluster.client(2), date)).startsWith(REFUSED);
        assertThat(pay(client, date)).isEqualTo("STORED");
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @ParameterizedTest
    @ValueSource(longs = {-50 * 365, 10 * 365})
    void aDurationDependsOnNoWallClock(long wrongByDays) {
        cluster.skew(2, wrongByDays * DAY_SECONDS * 1_000);
        String request = Bank.transaction(
                "once " + cluster.keyOf(1, 1) + " " + NINETY_DAYS, TextClient.set(key, (int) NINETY_DAYS, "x"));
        assertThat(cluster.client(2).ask(request)).isEqualTo("STORED");
        assertThat(secondsLeft()).isBetween(NINETY_DAYS - 1, NINETY_DAYS + 1);
    }

    /** The name has this much time left when restore sends it, and arrives 40 days later by the proxy's clock. */
    @ParameterizedTest
    @ValueSource(longs = {1, 35 * DAY_SECONDS * 1_000})
    void aNameThatExpiresOnItsWayDoesNotDisturbARestore(long leftMillis) throws IOException {
        long sentMillis = (nowSeconds() - 40 * DAY_SECONDS) * 1_000;
        ItemRecord name = new ItemRecord(key.getBytes(ISO_8859_1), 0, sentMillis + leftMillis, false, Part.DONE, true);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        assertThat(ItemRestorer.store(name, sentMillis, sent::write)).isTrue();
        String request = sent.toString(ISO_8859_1);
        assertThat(client.ask(request.substring(0, request.length() - 2))).matches(ItemRestorer::isNameDone);
        cluster.runMillis(2_000);
        assertThat(client.value(key)).isNull();
    }
}
