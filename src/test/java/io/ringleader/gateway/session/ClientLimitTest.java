package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how a node refuses connections beyond {@code max_connections}. */
class ClientLimitTest {
    private static final int CLIENTS_MAX = 10;
    private static final String NO_ROOM = "SERVER_ERROR too many open connections";

    private static final String LOGIN = "set login 0 0 9\r\nann apple";

    private OneThreadCluster cluster = running(Map.of());

    private final List<TextClient> clients = new ArrayList<>();

    private static OneThreadCluster running(Map<String, String> users) {
        return OneThreadCluster.running(1, options -> {
            options.nodes = 1;
            options.partitions = 1;
            options.maxConnections = CLIENTS_MAX;
            options.passwords = users;
        });
    }

    private void connect(int count) {
        for (int i = 0; i < count; i++) {
            clients.add(cluster.client(1));
        }
        cluster.runMillis(10);
    }

    @Test
    void anOperatorGetsInWhenClientsHaveTakenAllConnections() {
        connect(CLIENTS_MAX + 3 * ClientLimit.GUESTS_MAX);
        TextClient operator = cluster.client(1);
        assertThat(operator.ask("version")).startsWith("VERSION");
        assertThat(operator.ask("stats")).startsWith("STAT");
    }

    @Test
    void silentGuestsDoNotReplaceAGuestThatHasSentACommand() {
        connect(CLIENTS_MAX);
        TextClient operator = cluster.client(1);
        operator.ask("stats settings");
        connect(3 * ClientLimit.GUESTS_MAX);
        assertThat(operator.isClosed()).isFalse();
    }

    /** Some libraries send "version" after they connect. */
    @Test
    void aNewGuestGetsTimeForItsFirstCommand() {
        connect(CLIENTS_MAX);
        for (int i = 0; i < ClientLimit.GUESTS_MAX; i++) {
            cluster.client(1).ask("version");
        }
        TextClient operator = cluster.client(1);
        cluster.runMillis(10);
        connect(3);
        assertThat(operator.ask("version")).startsWith("VERSION");
    }

    @Test
    void newGuestsDoNotReplaceTheConnectionsOfABackup() {
        connect(CLIENTS_MAX);
        List<TextClient> backup = List.of(cluster.client(1), cluster.client(1), cluster.client(1));
        assertThat(backup.get(0).ask("backup hold 78 1000")).isEqualTo("OK");
        assertThat(backup.get(1).ask("backup hold 77 1000")).isEqualTo("OK");
        assertThat(backup.get(2).ask("backup 0 77 keys")).startsWith("PARTITION 0");
        connect(3 * ClientLimit.GUESTS_MAX);
        assertThat(backup).noneMatch(TextClient::isClosed);
    }

    @Test
    void clientsBeyondTheLimitAreRefusedData() {
        connect(CLIENTS_MAX);
        assertThat(cluster.client(1).ask("get a")).isEqualTo(NO_ROOM);
        assertThat(cluster.client(1).ask(TextClient.set("a", 0, "1"))).isEqualTo(NO_ROOM);
        assertThat(clients.get(0).ask(TextClient.set("a", 0, "1"))).isEqualTo("STORED");
    }

    @Test
    void aGuestBecomesAClientWhenAnotherHasLeft() {
        connect(CLIENTS_MAX);
        TextClient guest = cluster.client(1);
        assertThat(guest.ask("version")).startsWith("VERSION");
        clients.get(0).close();
        cluster.runMillis(10);
        assertThat(guest.ask(TextClient.set("a", 0, "1"))).isEqualTo("STORED");
        assertThat(cluster.client(1).ask("get a")).isEqualTo(NO_ROOM);
    }

    @Test
    void aUserGetsThePlaceOfAConnectionWithoutALogin() {
        cluster = running(Map.of("ann", "apple"));
        connect(CLIENTS_MAX + ClientLimit.GUESTS_MAX);
        TextClient user = cluster.client(1);
        assertThat(user.ask(LOGIN)).isEqualTo("STORED");
        assertThat(user.ask("get a")).isEqualTo("END");
    }

    /** There are more users than guests can be, and all of them connect before the first one logs in. */
    @Test
    void manyUsersAtOnceReplaceConnectionsThatAreLateWithTheirLogin() {
        cluster = running(Map.of("ann", "apple"));
        connect(CLIENTS_MAX);
        cluster.runMillis(ClientLimit.LOGIN_NANOS / 1_000_000);
        assertThat(clients).as("while no place is needed").noneMatch(TextClient::isClosed);
        connect(CLIENTS_MAX);

        assertThat(clients.subList(0, CLIENTS_MAX)).allMatch(TextClient::isClosed);
        for (TextClient user : clients.subList(CLIENTS_MAX, 2 * CLIENTS_MAX)) {
            assertThat(user.ask(LOGIN)).isEqualTo("STORED");
            assertThat(user.ask("get a")).isEqualTo("END");
        }
    }

    @Test
    void aUserKeepsItsPlace() {
        cluster = running(Map.of("ann", "apple"));
        connect(CLIENTS_MAX);
        clients.forEach(user -> user.ask(LOGIN));
        cluster.runMillis(ClientLimit.LOGIN_NANOS / 1_000_000);
        TextClient late = cluster.client(1);
        assertThat(late.ask(LOGIN)).isEqualTo("STORED");
        assertThat(late.ask("get a")).isEqualTo(NO_ROOM);
        assertThat(clients).noneMatch(TextClient::isClosed);
    }
}
