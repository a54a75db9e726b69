package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.session.ClientDrain;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node or a proxy that stops executes the input that has arrived, and waits for nothing else. */
class PoliteStopTest {
    private static final String DROPPED = "The stop has dropped input of 1 clients";
    private static final long PROMPT_MILLIS = 100;

    enum Server {
        NODE,
        PROXY
    }

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {
        options.nodes = 1;
        options.stopMillis = 6_000;
    });
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
    private final CapturedLog log = new CapturedLog(ClientDrain.class);

    @AfterEach
    void closeLog() {
        log.close();
    }

    private TextClient client(Server server) {
        TextClient client = server == Server.NODE ? cluster.client(1) : proxy.client();
        assertThat(client.ask("version")).startsWith("VERSION");
        return client;
    }

    /** Returns how long the stop has taken. Afterwards, the node is up. */
    private long stop(Server server) {
        long millis = cluster.millisOf(() -> {
            if (server == Server.NODE) {
                cluster.stop(1);
            } else {
                proxy.stop();
            }
            cluster.runUntil(() -> !cluster.isUp(1) || !proxy.process.isAlive(), 20_000, "the stop has ended");
        });
        if (server == Server.NODE) {
            cluster.start();
        }
        return millis;
    }

    private long halfwayMillis(Server server) {
        return server == Server.NODE
                ? cluster.options().stopMillis * 5 / 12
                : cluster.config().timeouts().commandTimeoutMillis() * 3L / 4;
    }

    private static String quietSet(String key, String value) {
        return TextClient.noreply(TextClient.set(key, 0, value)) + "\r\n";
    }

    @Test
    void writesThatWaitInTheKernelAreExecuted() {
        TextClient known = client(Server.PROXY);
        cluster.runMillis(1_100);
        proxy.process.standStill(50 * Clock.NANOS_PER_MILLI);
        proxy.stop();
        List<TextClient> jobs = List.of(known, proxy.client(), proxy.client());
        IntStream.range(0, 3).forEach(job -> jobs.get(job).sendOnly(quietSet("k" + job, "v")));
        assertThat(stop(Server.PROXY)).isLessThan(50 + PROMPT_MILLIS);
        assertThat(TextClient.items(cluster.client(1).ask("get k0 k1 k2"))).hasSize(3);
        assertThat(log.warnings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRequestWhoseEndIsUnderWayIsExecuted(Server server) {
        TextClient client = client(server);
        client.sendOnly("set k 0 0 4 noreply\r\nab");
        cluster.runMillis(10);
        cluster.world().after(300, () -> client.sendOnly("cd\r\n"));
        assertThat(stop(server)).isLessThan(300 + PROMPT_MILLIS);
        assertThat(cluster.client(1).value("k")).isEqualTo("abcd");
        assertThat(log.warnings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anAbandonedRequestIsDroppedAtOnceAndLogged(Server server) {
        client(server).sendOnly("set k 0 0 4 noreply\r\nab");
        cluster.runMillis(1_100);
        assertThat(stop(server)).isLessThan(PROMPT_MILLIS);
        assertThat(log.warnings()).singleElement().asString().startsWith(DROPPED);
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatHasClosedWithinARequestIsNotAwaited(Server server) {
        TextClient client = client(server);
        client.sendOnly("set k 0 0 4 noreply\r\nab");
        client.endOutput();
        assertThat(stop(server)).isLessThan(PROMPT_MILLIS);
    }

    /** The request never ends. If a packet ended between two requests, the server could rightly close the connection there. */
    @ParameterizedTest
    @EnumSource
    void aClientThatNeverStopsSendingIsCutOffHalfwayAndLogged(Server server) {
        TextClient client = client(server);
        client.sendOnly("set k 0 0 1000 noreply\r\n");
        sendForever(client, "v");
        cluster.runMillis(10);
        assertThat(stop(server)).isBetween(halfwayMillis(server), halfwayMillis(server) + PROMPT_MILLIS);
        assertThat(log.warnings()).singleElement().asString().startsWith(DROPPED);
    }

    @ParameterizedTest
    @EnumSource
    void endlessNewRequestsDelayTheStopAtMostUntilHalfway(Server server) {
        TextClient client = client(server);
        client.sendOnly("set k 0 0 1 noreply\r\n");
        sendForever(client, "v\r\nset k 0 0 1 noreply\r\n");
        cluster.runMillis(10);
        assertThat(stop(server)).isLessThanOrEqualTo(halfwayMillis(server) + PROMPT_MILLIS);
    }

    private void sendForever(TextClient client, String text) {
        if (!client.isClosed()) {
            client.sendOnly(text);
            cluster.world().after(50, () -> sendForever(client, text));
        }
    }

    @ParameterizedTest
    @EnumSource
    void idleClientsOpenTransactionsAndLinksDoNotDelayTheStop(Server server) {
        TextClient idle = client(server);
        assertThat(client(server).ask("begin")).isEqualTo("OK");
        assertThat(stop(server)).isLessThan(PROMPT_MILLIS);
        assertThat(idle.endedInOrder()).isTrue();
        assertThat(log.warnings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatWaitsForEachReplyDoesNotDelayTheStop(Server server) {
        askForever(client(server));
        askForever(client(Server.PROXY));
        cluster.runMillis(20);
        assertThat(stop(server)).isLessThan(PROMPT_MILLIS);
        assertThat(log.warnings()).isEmpty();
    }

    private void askForever(TextClient client) {
        if (!client.isClosed()) {
            client.send(TextClient.set("k", 0, "v"), answer -> askForever(client));
        }
    }
}
