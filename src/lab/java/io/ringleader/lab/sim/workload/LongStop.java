package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Raft;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Stops all nodes of a healthy cluster for longer than a one-time code lives. The code must be gone afterwards, unless a
 * machine has rebooted or the partition was writing. A lock that lives longer must never lose more than the true time.
 */
public final class LongStop {
    private static final int CODE_SECONDS = 10;
    private static final int LOCK_SECONDS = 7_200;

    /** A node notes its times once a second. */
    private static final long NOTED_MILLIS = 2_000;

    private final Scene scene;
    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private final int partition;

    public LongStop(Scene scene, Random random, Coverage coverage) {
        this.scene = scene;
        cluster = scene.cluster();
        this.random = random;
        this.coverage = coverage;
        partition = random.nextInt(cluster.config().partitions());
    }

    /** @param start starts a node */
    public void run(IntConsumer start) {
        String code = cluster.keyOf(partition, 7_001);
        String lock = cluster.keyOf(partition, 7_002);
        long beganMillis = cluster.fastestMillis();
        ask(TextClient.set(lock, LOCK_SECONDS, "x"));
        cluster.awaitEqualReplicas();
        boolean mustCount = storeAndStopAll(code);
        cluster.runMillis(pick(random, 25_000, 70_000));
        List<Integer> rebooted = Draws.some(random, cluster.nodes(), pick(random, 0, 0, 1, 2));
        rebooted.forEach(cluster::crash);
        startAll(start);

        boolean isValid = ask("get " + code).startsWith("VALUE");
        requireNewLock(cluster.keyOf(partition, 7_003));
        if (mustCount && rebooted.isEmpty()) {
            if (isValid) {
                throw cluster.failure("The time of a stop does not count: " + code + " is still there");
            }
            coverage.saw(Sight.STOP_COUNTED);
        }
        requireNoEarlyEnd(lock, beganMillis);
        ask("delete " + code);
        cluster.awaitEqualReplicas();
    }

    /** The replicas may disagree about the time now, and any replica may answer the read of a transaction. */
    private void requireNewLock(String key) {
        TextClient client = cluster.reader(cluster.anyNode(random));
        long beganMillis = cluster.fastestMillis();
        Stream.of("begin", TextClient.store("add", key, LOCK_SECONDS, "x"), "commit")
                .forEach(client::ask);
        client.close();
        requireNoEarlyEnd(key, beganMillis);
    }

    /** The lock may be missing, because the memory may be full, or a flush may be planned. */
    private void requireNoEarlyEnd(String lock, long beganMillis) {
        String left = ask("mg " + lock + " t");
        long leastSeconds = LOCK_SECONDS - (cluster.fastestMillis() - beganMillis) / 1_000 - 1;
        if (left.startsWith("HD t") && Long.parseLong(left.substring("HD t".length())) < leastSeconds) {
            throw cluster.failure("A lock ends early after a stop: " + left + ", but " + leastSeconds + " s are left");
        }
        ask("delete " + lock);
    }

    /**
     * Returns whether all replicas could note the last time stamp in their logs. A node that stops in good order notes the
     * last stamp that it has applied, and the last stamp that it has received.
     */
    private boolean storeAndStopAll(String code) {
        boolean kills = random.nextBoolean();
        long before = leastCommitIndex();
        ask(TextClient.set(code, CODE_SECONDS, "x"));
        if (kills) {
            cluster.awaitEqualReplicas();
        }
        long applied = kills ? leastCommitIndex() : before;
        cluster.runMillis(kills ? NOTED_MILLIS : 0);
        scene.disturb("stop of all nodes");
        cluster.nodes().stream().filter(cluster::isUp).forEach(kills ? cluster::kill : cluster::stop);
        cluster.runMillis(cluster.config().timeouts().stopMillis());
        cluster.nodes().forEach(cluster::endStop);
        return replicas().allMatch(raft -> hasFewStampsAfter(applied, raft, kills ? 0 : 1));
    }

    private long leastCommitIndex() {
        return replicas().mapToLong(Raft::commitIndex).min().orElseThrow();
    }

    private Stream<Raft> replicas() {
        return cluster.nodes().stream()
                .map(node -> cluster.rafts(node).get(partition))
                .filter(Objects::nonNull);
    }

    private static boolean hasFewStampsAfter(long index, Raft raft, int most) {
        return raft.logBase().index() <= index
                && LongStream.rangeClosed(index + 1, raft.lastIndex())
                                .filter(later -> raft.entry(later).type() == EntryType.COMMANDS)
                                .count()
                        <= most;
    }

    private void startAll(IntConsumer start) {
        Draws.some(random, cluster.nodes(), cluster.nodes().size()).forEach(start::accept);
        cluster.awaitLeaders().awaitVoters();
        cluster.runMillis(cluster.options().lookUpsMillis());
        scene.disturb("start of all nodes");
        cluster.proxies().awaitLinks();
    }

    private String ask(String command) {
        TextClient client = cluster.reader(cluster.anyNode(random));
        String answer = client.ask(command);
        client.close();
        return answer;
    }
}
