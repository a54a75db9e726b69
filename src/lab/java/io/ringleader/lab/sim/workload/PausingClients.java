package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Target;
import io.ringleader.lab.sim.TextClient;
import java.util.Random;

/** Clients that each do one task after another, with pauses in between. */
abstract class PausingClients<T extends Target> implements Clients {
    final T cluster;
    final Random random;
    final TextClient[] clients;

    /** By client: the node or proxy to which {@link #reconnect} has connected it. */
    final int[] servers;

    int pauseMaxMillis = 80;
    private int underWay;
    private int tempo;
    private boolean stopped;

    PausingClients(T cluster, Random random, int count) {
        this.cluster = cluster;
        this.random = random;
        clients = new TextClient[count];
        servers = new int[count];
    }

    /** Begins the next task of the client. The task must call {@link #rest} at its end. */
    abstract void begin(int client);

    @Override
    public final void start(int newTempo) {
        tempo = newTempo;
        for (int client = 0; client < clients.length; client++) {
            go(client);
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    final boolean isStopped() {
        return stopped;
    }

    @Override
    public boolean isAnswered() {
        return underWay == 0;
    }

    private void go(int client) {
        if (!stopped) {
            underWay++;
            begin(client);
        }
    }

    /** Returns the connection of the client. If it has none, connects to any server. */
    final TextClient connected(int client) {
        return clients[client] == null || clients[client].isClosed()
                ? reconnect(client, cluster.anyServer(random))
                : clients[client];
    }

    final TextClient reconnect(int client, int node) {
        if (clients[client] != null) {
            clients[client].close();
        }
        servers[client] = node;
        clients[client] = cluster.client(node);
        return clients[client];
    }

    final void rest(int client) {
        underWay--;
        afterPause(() -> go(client));
    }

    /** Ends the task, and begins no other task for this client. */
    final void retire() {
        underWay--;
    }

    final void afterPause(Runnable task) {
        cluster.world().after(1 + random.nextInt(pauseMaxMillis * tempo), task);
    }
}
