package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One client of a run. It has a thread of its own, and any thread may stop it. */
final class Client {
    /** Longer than the command timeout of the nodes. */
    static final Duration PATIENCE = Duration.ofMillis(3_500);

    private static final long PAUSE_NANOS = 20_000_000L;
    private static final long RECONNECT_NANOS = 50_000_000L;
    private static final int PIPELINE_MAX = 5;

    /**
     * @param roams whether the client changes to another node when it has lost its connection
     * @param patience the limit for each answer
     */
    record Habits(boolean roams, boolean pipelines, Duration patience) {}

    private final int number;
    private final List<InetSocketAddress> nodes;
    private final Habits habits;
    private final Workload workload;
    private final Workload.Memory memory = new Workload.Memory();
    private final Journal journal;
    private final Random random;
    private int at;
    private SocketClient connection;
    private volatile boolean stopping;

    /** @param firstNode the place of its first node in the list */
    Client(
            int number,
            List<InetSocketAddress> nodes,
            int firstNode,
            Habits habits,
            Workload workload,
            Journal journal,
            Random random) {
        this.number = number;
        this.nodes = nodes;
        at = firstNode;
        this.habits = habits;
        this.workload = workload;
        this.journal = journal;
        this.random = random;
    }

    void stop() {
        stopping = true;
    }

    void run() {
        while (!stopping) {
            if (connection == null && !connect()) {
                LockSupport.parkNanos(RECONNECT_NANOS);
                continue;
            }
            int count = habits.pipelines() ? 1 + random.nextInt(PIPELINE_MAX) : 1;
            ask(Stream.generate(() -> workload.next(random, memory))
                    .limit(count)
                    .toList());
            LockSupport.parkNanos((long) (2 * PAUSE_NANOS * count * random.nextDouble()));
        }
        disconnect();
    }

    private boolean connect() {
        try {
            connection = new SocketClient(nodes.get(at), habits.patience());
            return true;
        } catch (IOException _) {
            moveOn();
            return false;
        }
    }

    private void moveOn() {
        if (habits.roams()) {
            at = (at + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        }
    }

    private void disconnect() {
        if (connection != null) {
            try {
                connection.close();
            } catch (IOException _) {
                // the connection is lost anyway
            }
            connection = null;
        }
    }

    private void ask(List<Invocation> requests) {
        List<int[]> ids = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (Invocation request : requests) {
            ids.add(journal.asks(number, request));
            text.append(request.text());
        }
        int answered = 0;
        try {
            connection.send(text.toString());
            for (Invocation request : requests) {
                hear(request, ids.get(answered), Replies.read(connection, request));
                answered++;
            }
        } catch (Replies.StrangeAnswerException e) {
            journal.strangeAnswer(e.getMessage());
            giveUp(requests, ids, answered);
        } catch (IOException e) {
            journal.trouble(at, e.toString());
            giveUp(requests, ids, answered);
        }
    }

    /** Without a connection there are no more answers, so the outcome of the remaining operations is unknown. */
    private void giveUp(List<Invocation> requests, List<int[]> ids, int answered) {
        for (int i = answered; i < requests.size(); i++) {
            hear(
                    requests.get(i),
                    ids.get(i),
                    Collections.nCopies(requests.get(i).operations(), Heard.UNKNOWN));
        }
        disconnect();
        moveOn();
    }

    private void hear(Invocation request, int[] ids, List<Heard> heard) {
        heard.stream()
                .map(Heard::error)
                .filter(error -> !error.isEmpty())
                .forEach(error -> journal.trouble(at, request.text().strip() + " was answered: " + error));
        journal.hears(ids, heard);
        workload.heard(request, heard, memory);
    }
}
