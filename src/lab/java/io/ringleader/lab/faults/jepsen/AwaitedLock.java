package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.Clients;
import java.util.List;
import java.util.Random;

/**
 * Clients that take a lock with {@code wait}. No two clients may hold the lock, and no waiter may miss a lock that stays free.
 *
 * <p>Each client gets the lock once in each round. So the lock stays free for the last waiter, and no rival can hide that this
 * waiter sleeps. A client repeats its named request until the request succeeds.
 */
final class AwaitedLock implements Clients {
    private static final String LOCK = "awaited-lock";
    private static final int CLIENTS = 4;
    private static final int PAUSE_MAX_MILLIS = 100;

    /** No deadline rescues a waiter that has the longest wait. */
    private static final List<Integer> WAITS_MILLIS = List.of(0, 30, 60_000, 60_000);

    private static final int PATIENCE_MILLIS = 66_000;
    private static final int READ_INTERVAL_MILLIS = 250;

    /** A slower read shows a fault, which may also delay the waiter. */
    private static final int READ_MAX_MILLIS = 1_000;

    /** These reads take longer than a gateway's own next read, two command timeouts, and TCP's backoff after a fault. */
    private static final int FREE_READS_MAX = 40;

    private final RealTarget cluster;
    private final Random random;
    private final Coverage coverage;
    private int turns;

    /** The turns of this round whose release is not acknowledged yet. */
    private int unfinished;

    /** From the answer STORED until the holder sends the release; otherwise null. */
    private Turn holder;

    private long grants;
    private boolean isStopped;

    AwaitedLock(RealTarget cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
    }

    @Override
    public void start(int tempo) {
        beginRound();
    }

    private void beginRound() {
        unfinished = CLIENTS;
        for (int client = 0; client < CLIENTS; client++) {
            afterPause(new Turn()::acquire);
        }
    }

    private void afterPause(Runnable task) {
        cluster.after(random.nextInt(PAUSE_MAX_MILLIS), task);
    }

    private final class Turn {
        final String name = "turn" + ++turns;

        /** After an error, an earlier copy of the request may take the lock at any time. */
        boolean isInDoubt;

        void acquire() {
            int server = cluster.anyServer(random);
            int millis = WAITS_MILLIS.get(random.nextInt(WAITS_MILLIS.size()));
            boolean mustSucceed = unfinished == 1 && !isInDoubt;
            boolean mustWait = holder != null;
            Witness witness = new Witness(name, server);
            String lines =
                    "wait %d\r\nonce take-%s 0\r\n%s".formatted(millis, name, TextClient.store("add", LOCK, 0, name));
            witness.waiter.send(TextClient.transaction(lines), answer -> {
                witness.close();
                if (answer.equals("STORED")) {
                    coverage.saw(
                            mustWait ? "wait: a client got the lock after its holder" : "wait: a client got the lock");
                    hold();
                } else if (answer.equals("NOT_STORED") && mustSucceed) {
                    throw cluster.failure(
                            "The lock was released before %s sent wait %d to server %d, but the answer is NOT_STORED"
                                    .formatted(name, millis, server));
                } else {
                    isInDoubt |= !answer.equals("NOT_STORED");
                    afterPause(this::acquire);
                }
            });
        }

        private void hold() {
            if (holder != null) {
                throw cluster.failure(name + " gets the lock, although " + holder.name + " holds it");
            }
            holder = this;
            grants++;
            afterPause(() -> {
                holder = null;
                release();
            });
        }

        private void release() {
            TextClient client = cluster.client(cluster.anyServer(random));
            client.send(TextClient.transaction("once give-" + name + " 0\r\ndelete " + LOCK), answer -> {
                client.close();
                if (!answer.equals("STORED")) {
                    afterPause(this::release);
                } else if (--unfinished == 0 && !isStopped) {
                    beginRound();
                }
            });
        }
    }

    /** Reads the lock at the server of a waiter, on a second connection, for as long as the waiter has no answer. */
    private final class Witness {
        final TextClient waiter;
        private final TextClient reader;
        private final String name;
        private final int server;

        /** How many reads in a row have found the lock free, without a grant in between. */
        private int freeReads;

        private long grantsSeen;

        Witness(String name, int server) {
            this.name = name;
            this.server = server;
            reader = cluster.client(server);
            waiter = cluster.client(server, PATIENCE_MILLIS);
            cluster.after(READ_INTERVAL_MILLIS, this::read);
        }

        private void read() {
            long sentMillis = cluster.wallMillis();
            reader.send("get " + LOCK, answer -> {
                if (answer.equals(TextClient.LOST)) {
                    close(); // the waiter may never learn that its server has gone
                    return;
                }
                boolean isQuick = cluster.wallMillis() - sentMillis <= READ_MAX_MILLIS;
                freeReads = answer.equals("END") && isQuick && grants == grantsSeen ? freeReads + 1 : 0;
                grantsSeen = grants;
                if (freeReads > FREE_READS_MAX) {
                    throw cluster.failure(
                            "%s still waits at server %d, where %d reads in a row have found the lock free"
                                    .formatted(name, server, freeReads));
                }
                cluster.after(READ_INTERVAL_MILLIS, this::read);
            });
        }

        void close() {
            waiter.close();
            reader.close();
        }
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isAnswered() {
        return unfinished == 0;
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        String name = client.value(LOCK);
        if (name != null) {
            throw cluster.failure("All clients have released the lock, but " + name + " holds it");
        }
        client.close();
    }
}
