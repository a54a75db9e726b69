package io.ringleader.lab.sim.workload;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks that the writes of one connection take effect in order. One client, the writer, changes a row of keys again
 * and again, from the first key to the last. It uses different commands, and does not wait for answers. Other clients
 * read the row at any node, from the last key to the first.
 *
 * <p>Suppose a read finds that key 5 was changed three times. The writer always changes key 4 before key 5. So the next
 * read must find that key 4 was changed at least three times, too.
 *
 * <p>With {@code --order key}, the writer sends {@code mn} between two changes, unless one of them is a transaction.
 *
 * <p>The writer begins a row of new keys now and then, after a lost connection, and before its appends would exceed the largest value.
 */
final class OrderedWrites extends PausingClients<SimCluster> {
    private static final int KEYS = 7;
    private static final int ROUNDS_MAX = 3;
    private static final int LOOK_MAX_MILLIS = 10;
    /** On average. */
    private static final int BURSTS_PER_ROW = 16;

    private static final int WRITER = 0;
    private static final int READER = 1;

    private enum Change {
        SET,
        APPEND,
        REPLACE,
        INCR,
        TRANSACTION
    }

    /**
     * A row of keys. At any moment, all keys were changed equally often, or the first keys of the row were changed once
     * more than the other keys.
     */
    private static final class Row {
        final int number;
        /** By place. */
        final List<Change> changes = new ArrayList<>();

        int stored;
        int rounds;

        /**
         * Half of the rows have only one kind of change. Suppose such changes could overtake each other: a mixed row would
         * hide this, because it becomes a run.
         */
        Row(int number, Random random) {
            this.number = number;
            boolean isUniform = random.nextBoolean();
            while (changes.size() < KEYS) {
                boolean repeats = !changes.isEmpty() && (isUniform || random.nextBoolean());
                changes.add(repeats ? changes.getLast() : Draws.pick(random, Change.values()));
            }
        }

        String key(int place) {
            return "row" + number + "." + place;
        }

        boolean isReady() {
            return stored == KEYS;
        }
    }

    private final Coverage coverage;
    private final TextClient[] readers;
    private Row row;

    OrderedWrites(SimCluster cluster, Random random, Coverage coverage) {
        super(cluster, random, 2);
        this.coverage = coverage;
        pauseMaxMillis = 60;
        row = new Row(0, random);
        readers = new TextClient[cluster.nodes().size()];
    }

    @Override
    void begin(int client) {
        if (client == READER) {
            read(row, row.isReady() ? KEYS - 1 : -1, 0, () -> rest(READER));
        } else if (row.isReady()
                && hasRoomForBurst()
                && random.nextInt(BURSTS_PER_ROW) > 0
                && !clients[WRITER].isClosed()) {
            write(clients[WRITER]);
        } else {
            beginRow(reconnect(WRITER, cluster.anyServer(random)));
        }
    }

    // ---- the writer

    /** A value that gets appends begins with one byte, and grows by one byte in each round. */
    private boolean hasRoomForBurst() {
        return 1 + row.rounds + ROUNDS_MAX <= cluster.options().itemMaxBytes;
    }

    private void beginRow(TextClient writer) {
        Row next = new Row(row.number + 1, random);
        row = next;
        for (int place = 0; place < KEYS; place++) {
            writer.send(
                    TextClient.set(next.key(place), 0, "0"), answer -> next.stored += answer.equals("STORED") ? 1 : 0);
        }
        writer.send("mn", done -> rest(WRITER));
    }

    private void write(TextClient writer) {
        StringBuilder burst = new StringBuilder();
        for (int rounds = 1 + random.nextInt(ROUNDS_MAX); rounds > 0; rounds--) {
            row.rounds++;
            for (int place = 0; place < KEYS; place++) {
                burst.append(TextClient.noreply(change(place))).append("\r\n");
                if (cluster.options().order == CommandOrder.KEY && needsBarrierBehind(place)) {
                    writer.sendOnly(burst.toString());
                    burst.setLength(0);
                    writer.send("mn", answer -> {});
                }
            }
        }
        writer.sendOnly(burst.toString());
        // A second reader looks at the row while the writes are in flight.
        int[] unfinished = {2};
        Runnable onFinished = () -> {
            if (--unfinished[0] == 0) {
                rest(WRITER);
            }
        };
        writer.send("get " + row.key(0), done -> onFinished.run());
        Row written = row;
        cluster.world()
                .after(
                        random.nextInt(LOOK_MAX_MILLIS),
                        () -> read(written, 1 + random.nextInt(KEYS - 1), 0, onFinished));
    }

    private boolean needsBarrierBehind(int place) {
        return place + 1 < KEYS && !(change(place) + change(place + 1)).contains("ringleader:transaction");
    }

    /** Returns the command that changes the key at this place of the row. */
    private String change(int place) {
        String key = row.key(place);
        String rounds = Integer.toString(row.rounds);
        return switch (row.changes.get(place)) {
            case SET -> TextClient.set(key, 0, rounds);
            case APPEND -> TextClient.store("append", key, 0, "x");
            case REPLACE -> TextClient.store("replace", key, 0, rounds);
            case INCR -> "incr " + key + " 1";
            case TRANSACTION -> transaction(key, rounds);
        };
    }

    /**
     * Returns a transaction that changes the key. All these transactions also change one common key. So they must take
     * effect in the order in which the client sent them.
     */
    private String transaction(String key, String rounds) {
        String value = TextClient.set(key, 0, rounds) + "\r\n" + TextClient.set(row.key(KEYS), 0, rounds) + "\r\n";
        return TextClient.transaction(value);
    }

    // ---- the reader

    private void read(Row of, int place, int least, Runnable then) {
        if (place < 0) {
            then.run();
            return;
        }
        int reader = random.nextInt(readers.length);
        if (readers[reader] == null || readers[reader].isClosed()) {
            readers[reader] = cluster.client(cluster.anyServer(random));
        }
        readers[reader].send("get " + of.key(place), answer -> {
            if (answer.startsWith("VALUE ")) {
                if (place == 0) {
                    coverage.saw(Sight.ROW_READ);
                }
                read(of, place - 1, requireAtLeast(least, of, place, TextClient.valueOf(answer)), then);
            } else {
                then.run();
            }
        });
    }

    private int requireAtLeast(int least, Row of, int place, String value) {
        int changes = of.changes.get(place) == Change.APPEND ? value.length() - 1 : Integer.parseInt(value);
        if (changes < least) {
            throw cluster.failure(of.key(place) + " was changed " + changes + " times, but " + of.key(place + 1)
                    + ", which is changed after it on the same connection, was changed " + least
                    + " times before");
        }
        return changes;
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        int least = 0;
        for (int place = KEYS - 1; place >= 0 && row.isReady(); place--) {
            least = requireAtLeast(least, row, place, client.value(row.key(place)));
        }
        requireDifferentCasIds(client);
        client.close();
    }

    private void requireDifferentCasIds(TextClient client) {
        String answer = client.ask("gets "
                + String.join(" ", IntStream.range(0, KEYS).mapToObj(row::key).toList()));
        List<String> ids =
                TextClient.items(answer).stream().map(TextClient.Item::casId).toList();
        if (Set.copyOf(ids).size() < ids.size()) {
            throw cluster.failure("Two keys have the same cas id: " + answer);
        }
    }
}
