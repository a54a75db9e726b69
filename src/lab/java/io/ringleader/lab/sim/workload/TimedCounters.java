package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Checks that a backup is a state that the cluster has had. While a backup runs, clients count up keys mostly with plain writes, and note
 * when each write began and when it was acknowledged. A value in the backup tells which writes of its key the backup includes.
 *
 * <p>The moment of the backup comes after the beginning of the command and of each included write. It comes before the
 * acknowledgement of each other write. The run fails if there is no such moment.
 */
final class TimedCounters extends PausingClients<SimCluster> implements Backups.Witness {
    private static final int CLIENTS = 3;
    private static final int WRITES_PER_BACKUP = 150;
    private static final long NEVER = Long.MAX_VALUE;

    /** The times are numbers of {@link #events}, because several events may share a millisecond. */
    private static final class Write {
        final String command;
        final long began;
        long acknowledged = NEVER;

        Write(String command, long began) {
            this.command = command;
            this.began = began;
        }
    }

    /** Write n, counted from 1, gives the key the value n. Only the last write may lack its acknowledgement. */
    private record Counter(String key, List<Write> writes) {
        boolean isSettled() {
            return writes.isEmpty() || writes.getLast().acknowledged != NEVER;
        }
    }

    private final String prefix;
    private final List<Counter> counters = new ArrayList<>();
    /** The counters that get more writes. A counter leaves this list during a write, and returns only if the write succeeds. */
    private final List<Counter> idle = new ArrayList<>();

    private long events;
    private int writesLeft;

    /** @param prefix the beginning of the keys */
    TimedCounters(SimCluster cluster, Random random, String prefix) {
        super(cluster, random, CLIENTS);
        this.prefix = prefix;
        pauseMaxMillis = 10;
    }

    @Override
    void begin(int client) {
        if (writesLeft == 0 || isStopped()) {
            rest(client);
            return;
        }
        writesLeft--;
        if (idle.size() < 2 * CLIENTS) {
            counters.add(new Counter(prefix + counters.size(), new ArrayList<>()));
            idle.add(counters.getLast());
        }
        Counter counter = idle.remove(random.nextInt(idle.size()));
        String value = Integer.toString(counter.writes.size() + 1);
        Write write = new Write(counter.key + " = " + value, events++);
        counter.writes.add(write);
        String set = TextClient.set(counter.key, 0, value);
        connected(client).send(random.nextInt(8) == 0 ? TextClient.transaction(set + "\r\n") : set, answer -> {
            if (answer.equals("STORED")) {
                write.acknowledged = events++;
                idle.add(counter);
                begin(client); // without a pause, because the captures of a backup may be only a round trip apart
            } else {
                rest(client);
            }
        });
    }

    @Override
    public Consumer<Map<String, Content>> beforeBackup(boolean isCommitted) {
        writesLeft = isCommitted ? WRITES_PER_BACKUP : writesLeft;
        Write command = new Write("the backup", events++);
        return items -> judge(command, items);
    }

    private void judge(Write command, Map<String, Content> items) {
        Write lastIncluded = command;
        Write firstMissing = new Write("no write", NEVER);
        for (Counter counter : counters) {
            Content item = items.get(counter.key);
            boolean isCached = cluster.options().cachePrefixes.stream().anyMatch(counter.key::startsWith);
            if (item == null && (isCached || !counter.isSettled())) {
                continue; // an eviction or a refused set may remove the item
            }
            int included = item == null ? 0 : Integer.parseInt(item.value());
            if (included > 0 && counter.writes.get(included - 1).began > lastIncluded.began) {
                lastIncluded = counter.writes.get(included - 1);
            }
            if (included < counter.writes.size()
                    && counter.writes.get(included).acknowledged < firstMissing.acknowledged) {
                firstMissing = counter.writes.get(included);
            }
        }
        if (firstMissing.acknowledged < lastIncluded.began) {
            throw cluster.failure("A backup is no state that the cluster has had: it lacks " + firstMissing.command
                    + ", which was acknowledged before " + lastIncluded.command + " began"
                    + (lastIncluded == command ? "" : ", but has that later write"));
        }
    }
}
