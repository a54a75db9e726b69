package io.ringleader.lab.sim.workload;

import static java.util.stream.Collectors.joining;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Hit;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Aims a disturbance at the moment of a backup, which lasts only a few round trips. The backup must still succeed, and be right. */
public final class DisturbedBackups {
    public static final String INTERRUPTED = Coverage.MARK + "the hold of a backup is interrupted";
    public static final String MEETS_FLUSH = Coverage.MARK + "a backup meets a flush";

    private static final String HOLDS_WRITES = Coverage.MARK + "a backup begins to hold writes";
    private static final long LOOK_MICROS = 200;
    /** A delay interrupts no hold if it hits a node that the backup does not need. */
    private static final int BACKUPS_MAX = 4;

    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private boolean isBackingUp;

    /** All nodes must be up, the cluster must be at rest, the memory must have room, and no flush may be planned. */
    public DisturbedBackups(SimCluster cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
    }

    /** Delays the messages to a node for longer than a hold of writes lasts, while clients write. */
    public void interruptHold() {
        TimedCounters counters = new TimedCounters(cluster, random, "interrupted");
        counters.start(1);
        long interruptions = coverage.count(INTERRUPTED);
        for (int i = 0; i < BACKUPS_MAX && coverage.count(INTERRUPTED) == interruptions; i++) {
            Consumer<Map<String, Content>> judge = counters.beforeBackup(true);
            delayAtHold(coverage.count(HOLDS_WRITES));
            judge.accept(backUp());
        }
        counters.stop();
        cluster.runUntil(counters::isAnswered, patienceMillis(), "the writes beside a backup are answered");
    }

    private void delayAtHold(long holdsBefore) {
        cluster.world().afterMicros(LOOK_MICROS, () -> {
            if (coverage.count(HOLDS_WRITES) > holdsBefore) {
                String delayed = SimCluster.host(cluster.anyNode(random));
                long millis = random.nextInt(120, 280);
                cluster.note("all messages to " + delayed + " are delayed for " + millis + " ms");
                cluster.nodes().forEach(node -> cluster.world().clogLink(SimCluster.host(node), delayed, millis));
            } else if (isBackingUp) {
                delayAtHold(holdsBefore);
            }
        });
    }

    /**
     * Begins a backup while a {@code flush_all} has reached only some partitions. The backup must have all items of an earlier
     * transaction, or none. This removes all items.
     *
     * @param delaySeconds the delay of the flush
     */
    public void flush(int delaySeconds) {
        List<String> keys = IntStream.range(0, cluster.config().partitions())
                .mapToObj(partition -> cluster.keyOf(partition, 0))
                .toList();
        int server = cluster.anyServer(random);
        TextClient client = cluster.client(server);
        String sets =
                keys.stream().map(key -> TextClient.set(key, 0, "1") + "\r\n").collect(joining());
        List<String> stored = new ArrayList<>();
        client.send(TextClient.transaction(sets), stored::add);
        cluster.runUntil(() -> !stored.isEmpty(), patienceMillis(), "the transaction before a flush is answered");
        if (stored.contains("STORED")) {
            long delayMillis = 1_000L * delaySeconds;
            delayOneLeader(server);
            List<String> answers = new ArrayList<>();
            client.send("flush_all " + delaySeconds, answers::add);
            long stallMillis = random.nextBoolean() ? 0 : delayMillis + random.nextInt(500, 1_500);
            if (stallMillis > 0) {
                stallSoon(server, stallMillis);
            }
            cluster.runMillis(delayMillis + random.nextInt(10));
            Map<String, Content> items = backUp();
            cluster.runUntil(() -> !answers.isEmpty(), patienceMillis(), "a flush beside a backup is answered");
            List<String> kept = keys.stream().filter(items::containsKey).toList();
            if (answers.contains("OK") && !kept.isEmpty() && !kept.equals(keys)) {
                throw cluster.failure("A backup has half a flush: it has only " + kept + " of " + keys);
            }
            cluster.runMillis(stallMillis + delayMillis); // until the last partition is empty
        }
        client.close();
    }

    /** Spares the leader of partition 0, because a flush begins with a read in this partition. */
    private void delayOneLeader(int server) {
        List<Integer> leaders = IntStream.range(0, cluster.config().partitions())
                .mapToObj(cluster::leaderOf)
                .filter(node -> node != server && node != cluster.leaderOf(0))
                .toList();
        for (int leader : Draws.some(random, leaders, 1)) {
            long millis = Draws.pick(random, 0, 100, 250, 250);
            cluster.world().clogLink(SimCluster.host(server), SimCluster.host(leader), millis);
        }
    }

    /** Stalls all links of the gateway, because it would send its commands around a single stalled link. */
    private void stallSoon(int server, long millis) {
        cluster.runMillis(random.nextInt(10, 50));
        cluster.note("all messages of " + SimCluster.host(server) + " are delayed for " + millis + " ms");
        cluster.nodes().stream()
                .filter(node -> node != server)
                .forEach(node -> cluster.world().clogLink(SimCluster.host(server), SimCluster.host(node), millis));
    }

    /** A proxy that is not ready first holds a command for the default timeout. The check Answers judges the time of each answer. */
    private long patienceMillis() {
        return Schema.COMMAND.fallback() + 4 * cluster.options().commandTimeoutMillis;
    }

    private Map<String, Content> backUp() {
        isBackingUp = true;
        try {
            return Backups.contents(Backups.backUp(cluster, new Terminal(cluster, Hit.FOREVER), false));
        } catch (IOException | InterruptedException | CommandFailedException e) {
            throw cluster.failure("A healed cluster gives no backup: " + e);
        } finally {
            isBackingUp = false;
        }
    }
}
