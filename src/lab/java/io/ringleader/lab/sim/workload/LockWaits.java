package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.check.Answers;
import io.ringleader.memcached.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Clients that wait for a lock, for tickets of a semaphore, or for both, and give them back. No two clients may hold the lock, and
 * the clients may never hold more tickets than exist. After an error, a client repeats its named request until it succeeds. A
 * client that has only got {@code NOT_STORED} goes away, so a lock that it had taken nevertheless would remain at the end.
 *
 * <p>A holder sometimes repeats its request, which must not be called {@code not applied}. Other requests come in a line, and have a
 * condition that always holds. Only a trouble of their server excuses {@code NOT_STORED}.
 */
final class LockWaits extends PausingClients<SimCluster> {
    private static final int CLIENTS = 5;
    private static final int TICKETS = 3;
    private static final String LOCK = "awaited-lock";
    private static final String SEMAPHORE = "awaited-tickets";
    private static final int HOLD_MAX_MILLIS = 120;
    private static final int LEAVES_ONE_IN = 8;
    private static final int REPEATS_ONE_IN = 3;
    private static final int LINE_ONE_IN = 8;

    private final Coverage coverage;
    private final WaitTimes times;
    private final LongSupplier heldUntilMillis;
    private int lastName;

    // What clients hold for certain: from the answer STORED until they send the release
    private int heldLocks;
    private int heldTickets;

    /** How many clients may hold something. A first request that still waits does not count. */
    private int possibleHolders;

    private long freeSinceMillis;

    /** @param heldUntilMillis the last time at which another client has paused all transactions */
    LockWaits(SimCluster cluster, Random random, Coverage coverage, WaitTimes times, LongSupplier heldUntilMillis) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
        this.times = times;
        this.heldUntilMillis = heldUntilMillis;
        pauseMaxMillis = 300;
    }

    @Override
    public void prepare() {
        TextClient client = cluster.client(cluster.anyNode(random));
        String answer = client.ask(TextClient.set(SEMAPHORE, 0, Integer.toString(TICKETS)));
        if (!answer.equals("STORED")) {
            throw cluster.failure("The semaphore cannot be created: " + answer);
        }
        client.close();
    }

    @Override
    void begin(int client) {
        if (random.nextInt(LINE_ONE_IN) == 0) {
            awaitWhatAlwaysHolds(client);
        } else {
            new Turn(client).acquire();
        }
    }

    private void awaitWhatAlwaysHolds(int client) {
        String request = TextClient.transaction("wait " + Draws.pick(random, 1, 3, 10) + "\r\ncheck awaited-nothing 0");
        long sentMillis = cluster.nowMillis();
        TextClient first = connected(client);
        int server = servers[client];
        TextClient second = cluster.client(server);
        List<String> answers = new ArrayList<>();
        Consumer<String> then = answer -> {
            if (answer.equals("NOT_STORED") && times.isCalmAt(server, sentMillis)) {
                throw cluster.failure("A waiter misses a condition that always holds, at server " + server);
            }
            answers.add(answer);
            if (answers.size() == 2) {
                second.close();
                rest(client);
            }
        };
        first.send(request, then);
        second.send(request, then);
    }

    private final class Turn {
        final int client;
        final int name = ++lastName;
        final int locks = random.nextInt(2);
        final int tickets = locks == 1 && random.nextBoolean() ? 0 : 1 + random.nextInt(TICKETS);
        boolean mayHold;

        Turn(int client) {
            this.client = client;
        }

        private String request() {
            int millis = Draws.pick(random, 0, 1, 30, 300, 2_000, 2_000);
            return TextClient.transaction("wait " + millis + "\r\nonce take" + name + " 0\r\n"
                    + (locks == 0 ? "" : TextClient.store("add", LOCK, 0, "by" + name) + "\r\n")
                    + (tickets == 0 ? "" : "decr " + SEMAPHORE + " " + tickets + "\r\n"));
        }

        void acquire() {
            String request = request();
            long sentMillis = cluster.nowMillis();
            TextClient connection = connected(client);
            Consumer<String> then = answer -> onAnswer(answer, sentMillis);
            if (random.nextInt(LEAVES_ONE_IN) != 0) {
                connection.send(request, then);
            } else if (random.nextBoolean()) {
                connection.sendWithin(random.nextInt(600), request, then);
            } else {
                connection.send(request, answer -> {
                    reconnect(client, cluster.anyServer(random));
                    then.accept(answer);
                });
                cluster.world().after(random.nextInt(50), () -> connection.sendOnly("quit\r\n"));
            }
        }

        private void onAnswer(String answer, long sentMillis) {
            long sinceMillis = Math.max(Math.max(sentMillis, freeSinceMillis), heldUntilMillis.getAsLong());
            // During a trouble, another client may have got the lock without an answer so far.
            if (possibleHolders == 0 && times.isCalmSince(sinceMillis)) {
                times.requireInTime(servers[client], sinceMillis, "take" + name + " gets " + answer);
            }
            if (!mayHold && answer.equals("NOT_STORED")) {
                rest(client);
                return;
            }
            possibleHolders += mayHold ? 0 : 1;
            mayHold = true;
            if (answer.equals("STORED")) {
                hold(sentMillis);
            } else {
                retry(this::acquire);
            }
        }

        private void hold(long sentMillis) {
            heldLocks += locks;
            heldTickets += tickets;
            if (heldLocks > 1 || heldTickets > TICKETS) {
                throw cluster.failure("With take" + name + ", waiters hold " + heldLocks + " locks and " + heldTickets
                        + " of " + TICKETS + " tickets");
            }
            if (freeSinceMillis > sentMillis) {
                coverage.saw(Sight.LOCK_AWAITED);
            }
            cluster.world()
                    .after(
                            random.nextInt(HOLD_MAX_MILLIS),
                            random.nextInt(REPEATS_ONE_IN) == 0 ? this::repeat : this::endHold);
        }

        private void repeat() {
            reconnect(client, cluster.anyServer(random)).send(request(), answer -> {
                // A gateway that does not serve, or has no memory for the request, never reads the name.
                // So its error concerns only this request.
                boolean isUnread = Answers.isOfUnreadyProxy(answer) || answer.endsWith(Replies.NO_ROOM);
                if (answer.startsWith("SERVER_ERROR not applied") && !isUnread) {
                    throw cluster.failure(
                            "A committed waiter is reported as not applied: take" + name + " gets " + answer);
                }
                endHold();
            });
        }

        private void endHold() {
            heldLocks -= locks;
            heldTickets -= tickets;
            release();
        }

        private void release() {
            String request = TextClient.transaction("once give" + name + " 0\r\n"
                    + (locks == 0 ? "" : "delete " + LOCK + "\r\n")
                    + (tickets == 0 ? "" : "incr " + SEMAPHORE + " " + tickets + "\r\n"));
            connected(client).send(request, answer -> {
                if (answer.equals("STORED")) {
                    possibleHolders--;
                    freeSinceMillis = cluster.nowMillis();
                    rest(client);
                } else {
                    retry(this::release);
                }
            });
        }

        /** Some runs leave no room for the key locks of proxies, so a client also tries the nodes. */
        private void retry(Runnable request) {
            reconnect(client, random.nextBoolean() ? cluster.anyNode(random) : cluster.anyServer(random));
            afterPause(request);
        }
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        String holder = client.value(LOCK);
        String tickets = client.value(SEMAPHORE);
        if (holder != null || !Integer.toString(TICKETS).equals(tickets)) {
            throw cluster.failure("All waiters have given back what they got, but the lock is " + holder + ", and "
                    + tickets + " of " + TICKETS + " tickets are left");
        }
        client.close();
    }
}
