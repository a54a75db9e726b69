package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.node.replica.LeaderRule.Fitness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Health} of this node and of the other nodes. A node reports each change at once, and repeats the report
 * once per heartbeat interval until it is sound again.
 */
final class HealthReports {
    private static final Logger log = LoggerFactory.getLogger(HealthReports.class);
    /** If a node has not repeated its report for this long, it is sound again. */
    private static final long VALID_NANOS = 1_000 * Clock.NANOS_PER_MILLI;

    /** @param atNanos when the report arrived, or when this node connected to the other node */
    private record Report(Health health, long atNanos) {}

    private final int self;
    private final OtherNodes others;
    private final long heartbeatNanos;
    private final Map<Integer, Report> reports = new HashMap<>();
    private Health own = Health.SOUND;
    private long sentNanos;

    HealthReports(int self, OtherNodes others, long heartbeatNanos) {
        this.self = self;
        this.others = others;
        this.heartbeatNanos = heartbeatNanos;
    }

    Health own() {
        return own;
    }

    void stop(long nowNanos) {
        set(new Health(true, own.diskFull(), own.behind(), own.syncs()), nowNanos);
    }

    /** Sets the health of this node. Called at least once per heartbeat interval. */
    void set(boolean diskFull, boolean behind, Health.Syncs syncs, long nowNanos) {
        set(new Health(own.stopping(), diskFull, behind, syncs), nowNanos);
    }

    private void set(Health now, long nowNanos) {
        Health before = own;
        own = now;
        if (!now.equals(before) || (!now.equals(Health.SOUND) && nowNanos - sentNanos >= heartbeatNanos / 2)) {
            sentNanos = nowNanos;
            others.announceHealth(now);
        }
        if (!now.stopping() && (now.diskFull() != before.diskFull() || now.syncs() != before.syncs())) {
            log.info(
                    "{}",
                    now.hasFastDisk()
                            ? "This node may lead again"
                            : "Transfers its leaderships, because this node " + now.troubles());
        }
    }

    void onReport(int node, Health health, long nowNanos) {
        reports.put(node, new Report(health, nowNanos));
    }

    void onPeerUp(int node, long nowNanos) {
        onReport(node, of(node, nowNanos), nowNanos);
    }

    private Health of(int node, long nowNanos) {
        if (node == self) {
            return own;
        }
        Report last = reports.get(node);
        return last == null || nowNanos - last.atNanos() >= VALID_NANOS ? Health.SOUND : last.health();
    }

    Fitness fitness(int node, long nowNanos) {
        return node == self || others.isConnected(node) ? of(node, nowNanos).fitness() : Fitness.GONE;
    }

    /** Returns whether another node is connected, and reports no trouble with its disk. */
    boolean hasFastDisk(int node, long nowNanos) {
        return others.isConnected(node) && of(node, nowNanos).hasFastDisk();
    }

    /** Returns for how long another node has been connected without reporting any trouble. */
    long soundNanos(int node, long nowNanos) {
        Report last = reports.get(node);
        return last == null || fitness(node, nowNanos) != Fitness.SOUND ? 0 : nowNanos - last.atNanos();
    }

    /** Returns those of the nodes whose disks are full, in ascending order. */
    List<Integer> fullDisks(List<Integer> nodes, long nowNanos) {
        for (int node : nodes) { // this runs for each batch of writes, and usually allocates no list
            if (of(node, nowNanos).diskFull()) {
                return nodes.stream()
                        .filter(each -> of(each, nowNanos).diskFull())
                        .sorted()
                        .toList();
            }
        }
        return List.of();
    }
}
