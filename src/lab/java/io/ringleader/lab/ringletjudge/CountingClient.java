package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.List;

/** A client of stage 5. It increments the counter of one partition at each node in turn, until its thread is interrupted. */
final class CountingClient implements Runnable {
    private static final long PAUSE_MILLIS = 250;

    final int partition;
    final String key;
    private final Nodes nodes;

    private int acknowledged;
    private int unknown;
    private long last;
    private Damage damage;

    CountingClient(Nodes nodes, int partition, String key) {
        this.nodes = nodes;
        this.partition = partition;
        this.key = key;
    }

    @Override
    public void run() {
        try {
            for (int turn = partition; ; turn++) {
                Thread.sleep(PAUSE_MILLIS);
                List<Integer> running = nodes.running();
                if (!running.isEmpty()) {
                    increment(running.get(turn % running.size()));
                }
            }
        } catch (InterruptedException _) {
            // The run has ended.
        }
    }

    private void increment(int node) {
        boolean isSent = false;
        try (SocketClient socket = new SocketClient(nodes.address(node), Nodes.PATIENCE)) {
            isSent = true;
            onReply(socket.command("incr " + key + " 1"));
        } catch (IOException _) {
            onReply(isSent ? RouterPromises.UNKNOWN : "SERVER_ERROR");
        }
    }

    private synchronized void onReply(String reply) {
        if (reply.startsWith(RouterPromises.UNKNOWN)) {
            unknown++;
        } else if (!reply.startsWith("SERVER_ERROR")) {
            acknowledged++;
            check(reply, last + 1);
        }
    }

    /** @throws Damage if a reply was wrong */
    synchronized int acknowledged() {
        if (damage != null) {
            throw damage;
        }
        return acknowledged;
    }

    /** Checks what a get returns after the client has stopped. */
    synchronized void requireFinal(String value) {
        check(value.strip(), last);
        acknowledged();
    }

    private void check(String value, long least) {
        long count = value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
        if (damage == null && (count < least || count > acknowledged + unknown)) {
            damage = new Damage(
                    "The counter %s of partition %d was %d, and is now %s. Its client has sent %d acknowledged incrs,"
                            + " and %d with an unknown outcome. So %s.",
                    key,
                    partition,
                    last,
                    Story.quote(value),
                    acknowledged,
                    unknown,
                    count < least ? "an acknowledged write is lost" : "a write has counted twice");
        }
        last = count;
    }
}
