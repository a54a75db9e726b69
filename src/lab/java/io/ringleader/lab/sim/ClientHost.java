package io.ringleader.lab.sim;

import io.ringleader.config.HostPort;
import io.ringleader.net.ConnectionHandler;
import java.net.InetSocketAddress;
import java.util.function.IntFunction;

/** The machine on which all clients of a {@link SimCluster} run. */
public final class ClientHost {
    private final SimCluster cluster;
    private final Tracing tracing;
    final VirtualProcess process;
    /** Runs on another host, so it also reaches nodes that refuse the checked clients. */
    private final VirtualProcess strays;

    private IntFunction<TextClient.Listener> judges = node -> TextClient.Listener.NONE;

    ClientHost(SimCluster cluster, VirtualWorld world, Tracing tracing) {
        this.cluster = cluster;
        this.tracing = tracing;
        process = world.process(SimCluster.CLIENTS);
        strays = world.process("strays");
        process.onLoopFailure((loop, cause) -> {
            throw cluster.failure("Seen by a client", cause);
        });
    }

    /** Gives each later connection of a client a listener, by the id of its node. */
    void judgeWith(IntFunction<TextClient.Listener> newJudges) {
        judges = newJudges;
    }

    public TextClient.Listener judgeAt(int node) {
        return judges.apply(node);
    }

    /** Connects a client whose answers only the caller judges. */
    public TextClient unjudgedClient(int node) {
        return unjudgedClient(node, true);
    }

    public TextClient unjudgedClient(int node, boolean logsIn) {
        return client(addressOf(node), 0, TextClient.Listener.NONE, logsIn);
    }

    /** Connects a client that is outside all promises, see {@link Machine#isUnaware}. */
    public TextClient strayClient(int node) {
        TextClient client = new TextClient(cluster.world(), 0);
        strays.network(strays.loop("client", 0), Long.MAX_VALUE)
                .connect(cluster.member(node).client().toSocketAddress(), client);
        logIn(client);
        return client;
    }

    HostPort addressOf(int server) {
        return Proxies.isProxy(server)
                ? cluster.proxies().get(server).address
                : cluster.configurationInForce(server)
                        .node(server)
                        .orElseThrow()
                        .client();
    }

    TextClient client(HostPort address, long patienceMillis, TextClient.Listener judge, boolean logsIn) {
        TextClient client = new TextClient(cluster.world(), patienceMillis, cluster::toString, tracing);
        client.inform(judge);
        connect(address.toSocketAddress(), client);
        if (logsIn) {
            logIn(client);
        }
        return client;
    }

    /** A proxy that is not ready refuses the login. The client then closes the connection, which is not logged in. */
    private void logIn(TextClient client) {
        cluster.options()
                .login()
                .ifPresent(login -> client.send(login, answer -> {
                    if (answer.startsWith("SERVER_ERROR ")) {
                        client.close();
                    }
                }));
    }

    void connect(InetSocketAddress address, ConnectionHandler handler) {
        process.network(process.loop("client", 0), Long.MAX_VALUE).connect(address, handler);
    }
}
