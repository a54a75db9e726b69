package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.protocol.ReplyLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A client of one node or proxy, which counts, appends and reads. It does one operation at a time, with pauses, and reconnects
 * after a lost connection. Runs in its own thread.
 */
final class FaultClient {
    /** Longer than the command timeout. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private static final long PAUSE_NANOS = 5_000_000L;
    private static final long RECONNECT_NANOS = 20_000_000L;

    private final int number;
    private final int node;
    private final Supplier<InetSocketAddress> address;
    private final Ledger ledger;
    private final Random random;
    private final Samples samples = new Samples();
    /** The outcome of each token that the client has appended. */
    private final List<Outcome> tokens = new ArrayList<>();

    private SocketClient connection;
    private volatile boolean stopping;

    /** @param address of the node, or of the proxy in its place. It changes if the node moves to another machine */
    FaultClient(int number, int node, Supplier<InetSocketAddress> address, Ledger ledger) {
        this.number = number;
        this.node = node;
        this.address = address;
        this.ledger = ledger;
        random = new Random(number);
    }

    int number() {
        return number;
    }

    int node() {
        return node;
    }

    Samples samples() {
        return samples;
    }

    /** May be called when the client has stopped. */
    List<Outcome> tokens() {
        return tokens;
    }

    void stop() {
        stopping = true;
    }

    void run() {
        while (!stopping) {
            long startNanos = System.nanoTime();
            if (!isConnected()) {
                samples.add(startNanos, Outcome.NO_CONNECTION);
                LockSupport.parkNanos(RECONNECT_NANOS);
                continue;
            }
            samples.add(startNanos, operation());
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        disconnect();
    }

    private boolean isConnected() {
        if (connection == null) {
            try {
                connection = new SocketClient(address.get(), PATIENCE);
            } catch (IOException _) {
                return false;
            }
        }
        return true;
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

    private Outcome operation() {
        int counter = random.nextInt(Ledger.COUNTERS);
        return switch (random.nextInt(4)) {
            case 0 -> append();
            case 1 -> read(counter);
            default -> increment(counter);
        };
    }

    private Outcome increment(int counter) {
        long floor = ledger.floor(counter);
        String[] answer = new String[1];
        Outcome outcome = ask(() -> {
            answer[0] = connection.command("incr " + ledger.counterKey(counter) + " 1");
            return answer[0].matches("\\d+") ? Outcome.DONE : Outcome.ofError(answer[0]);
        });
        if (outcome == Outcome.DONE) {
            ledger.incremented(counter, floor, Long.parseLong(answer[0]));
        } else if (outcome.mayHaveEffect) {
            ledger.incrementUnknown(counter);
        }
        return outcome;
    }

    private Outcome read(int counter) {
        long floor = ledger.floor(counter);
        return ask(() -> {
            ReplyLine line = new ReplyLine(connection.command("get " + ledger.counterKey(counter)));
            if (!line.isItem()) {
                return Outcome.ofError(line.text());
            }
            long value = Long.parseLong(connection.blockOf(line).strip());
            connection.line();
            ledger.seen(counter, floor, value);
            return Outcome.DONE;
        });
    }

    private Outcome append() {
        int token = tokens.size();
        String key = ledger.listKey(number, token);
        if (token % Ledger.TOKENS_PER_LIST == 0) {
            // the client may repeat this command, because a late execution changes no existing item
            Outcome made = ask(() -> stored(connection.store("add", key, ""), "STORED", "NOT_STORED"));
            if (made != Outcome.DONE) {
                return made;
            }
        }
        Outcome outcome = ask(() -> stored(connection.store("append", key, Ledger.token(number, token)), "STORED"));
        tokens.add(outcome);
        return outcome;
    }

    private static Outcome stored(String answer, String... good) {
        return List.of(good).contains(answer) ? Outcome.DONE : Outcome.ofError(answer);
    }

    private interface Question {
        Outcome ask() throws IOException;
    }

    private Outcome ask(Question question) {
        if (connection == null) {
            return Outcome.NO_CONNECTION;
        }
        try {
            return question.ask();
        } catch (SocketTimeoutException _) {
            disconnect();
            return Outcome.NO_ANSWER;
        } catch (IOException _) {
            disconnect();
            return Outcome.CONNECTION_LOST;
        }
    }
}
