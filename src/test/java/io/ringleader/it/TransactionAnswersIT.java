package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import net.rubyeye.xmemcached.MemcachedClient;
import net.rubyeye.xmemcached.XMemcachedClientBuilder;
import net.rubyeye.xmemcached.command.BinaryCommandFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The answer that an application gets from its library, through a proxy, matches what the transaction did. */
@Timeout(120)
class TransactionAnswersIT {
    private static final String TRANSACTION = "ringleader:transaction";
    /** With the binary protocol, XMemcached shows only the status of an error. */
    private static final String INVALID = "Invalid arguments";

    private static final long TIMEOUT_MILLIS = 20_000;
    private static final int DAY_SECONDS = 24 * 60 * 60;

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ProcessProxy proxy;

    private MemcachedClient client;

    @BeforeAll
    static void start() throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(PROCESSES, Map.of("cluster.allow_proxies", true))
                .start();
        proxy = new ProcessProxy(PROCESSES, cluster.clientAddresses());
        proxy.awaitReady();
    }

    /** Connects XMemcached, and leaves only a balance of 100 in the cluster. */
    private void connect(boolean isBinary) throws Exception {
        XMemcachedClientBuilder builder = new XMemcachedClientBuilder(List.of(proxy.address()));
        builder.setOpTimeout(TIMEOUT_MILLIS);
        if (isBinary) {
            builder.setCommandFactory(new BinaryCommandFactory());
        }
        client = builder.build();
        client.flushAll(TIMEOUT_MILLIS);
        assertThat(client.set("balance", 0, "100")).isTrue();
    }

    @AfterEach
    void disconnect() throws IOException {
        client.shutdown();
    }

    private String balance() throws Exception {
        return client.<String>get("balance").strip();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVoucherForNinetyDaysExistsAfterItWasPaid(boolean isBinary) throws Exception {
        connect(isBinary);
        String purchase = "once x 7776000\r\ndecr balance 60\r\nadd voucher 0 7776000 1\r\nv";
        assertThat(client.append(TRANSACTION, purchase)).isTrue();
        assertThat(client.<String>get("voucher")).isEqualTo("v");
        assertThat(balance()).isEqualTo("40");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockThatIsRenewedForThirtyOneDaysStaysHeld(boolean isBinary) throws Exception {
        connect(isBinary);
        assertThat(client.add("lock", 600, "me")).isTrue();
        String renewal = "check lock " + client.gets("lock").getCas() + "\r\ntouch lock " + 31 * DAY_SECONDS;
        assertThat(client.append(TRANSACTION, renewal)).isTrue();
        assertThat(client.add("lock", 600, "rival")).isFalse();
    }

    /** The exptimes are negative, 50 years in seconds, and a date in 2023. */
    @ParameterizedTest
    @CsvSource({"false, -1", "false, 1576800000", "false, 1700000000", "true, -1"})
    void aTransferWhoseNameWouldBeGoneAtOnceIsNeverPaid(boolean isBinary, long exptime) throws Exception {
        connect(isBinary);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> client.append(TRANSACTION, "once x " + exptime + "\r\ndecr balance 30"))
                    .hasMessageContaining(isBinary ? INVALID : "the name would expire at once");
        }
        assertThat(balance()).isEqualTo("100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSetInPlaceOfAnAppendIsAnErrorThatNamesAppend(boolean isBinary) throws Exception {
        connect(isBinary);
        assertThatThrownBy(() -> client.set(TRANSACTION, 0, "decr balance 60"))
                .hasMessageContaining(isBinary ? INVALID : "send a transaction with append");
        assertThat(client.<String>get(TRANSACTION)).isNull();
        assertThat(balance()).isEqualTo("100");
    }
}
