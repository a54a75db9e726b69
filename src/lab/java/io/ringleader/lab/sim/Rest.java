package io.ringleader.lab.sim;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;

import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.status.NodeFacts.Queue;
import io.ringleader.node.transaction.TransactionResolver;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Supplier;

/** Waits until a cluster without faults and clients has come to rest. Fails the run if this takes too long. */
record Rest(SimCluster cluster) {
    /** No multiple of a heartbeat, so that the looks do not all meet a periodic task. */
    private static final long LOOK_MILLIS = 73;

    private static final long ROUND_TRIP_NANOS = 2_000_000;

    void awaitPlacement() {
        await("The replicas are not where the ring wants them: ", new Placement(cluster)::difference, 60_000);
    }

    void awaitEqualReplicas() {
        cluster.runMillis(LOOK_MILLIS);
        // The sweep of a flushed cache may take one entry for each item. Replicas differ until the sweep ends.
        long items = cluster.nodes().stream()
                .filter(cluster::isUp)
                .mapToLong(node -> cluster.probe(node).store().items())
                .max()
                .orElse(0);
        long workNanos = replayNanos() + items * cluster.options().storeDelayNanos;
        await(
                "The replicas stay different: ",
                new Replicas(cluster)::difference,
                20_000 + cluster.options().slowWorkMillis() + (workNanos + catchUpNanos()) / 1_000_000);
    }

    /** A replica that has restarted may need one read of its disk, and one task of its store, for each unapplied entry. */
    long replayNanos() {
        long unapplied = cluster.nodes().stream()
                .filter(cluster::isUp)
                .flatMap(node -> cluster.rafts(node).values().stream())
                .mapToLong(raft -> raft.lastIndex() - raft.lastApplied())
                .sum();
        return unapplied * (cluster.options().diskDelayNanos + cluster.options().storeDelayNanos);
    }

    /** With the smallest drawn messages, each entry that a follower lacks takes a read, a write, a sync and a round trip. */
    private long catchUpNanos() {
        Map<Integer, LongSummaryStatistics> lastIndexes = cluster.nodes().stream()
                .filter(cluster::isUp)
                .flatMap(node -> cluster.rafts(node).entrySet().stream())
                .collect(groupingBy(
                        Map.Entry::getKey,
                        summarizingLong(each -> each.getValue().lastIndex())));
        long lacking = lastIndexes.values().stream()
                .mapToLong(each -> each.getMax() - each.getMin())
                .sum();
        long messages = lacking * Plan.APPEND_MIN_BYTES / cluster.options().maxAppendBytes;
        return messages * (3 * cluster.options().diskDelayNanos + ROUND_TRIP_NANOS);
    }

    /** This may take long: a transaction ends only when all participants are connected and know its outcome. */
    void awaitNothingUnfinished() {
        await("", this::unfinished, 2 * cluster.options().commandTimeoutMillis + 10_000 + backlogMillis());
    }

    /** A node ends a limited number of transactions per report of its store. The simulator may shrink this limit. */
    private long backlogMillis() {
        int records = cluster.nodes().stream()
                .filter(cluster::isUp)
                .mapToInt(node -> cluster.probe(node).store().unfinishedCount())
                .max()
                .orElse(0);
        return records / TransactionResolver.underWayMax() * StoreHost.TRANSACTIONS_NANOS / 1_000_000;
    }

    private void await(String check, Supplier<String> wrong, long millis) {
        long deadlineMillis = cluster.nowMillis() + millis + cluster.options().slowWorkMillis();
        for (String text = wrong.get(); !text.isEmpty(); text = wrong.get()) {
            if (cluster.nowMillis() >= deadlineMillis) {
                // Replicas.difference names a digest only if the applied indexes are equal.
                throw cluster.failure(
                        text.contains(":digest is ") ? FailureKind.SAFETY : FailureKind.LIVENESS, check + text);
            }
            cluster.runMillis(LOOK_MILLIS);
        }
    }

    private String unfinished() {
        long heapBytes = cluster.options().smallHeapBytes;
        for (int id : cluster.nodes()) {
            String left = cluster.isUp(id) ? cluster.probe(id).unfinished() : "";
            if (!left.isEmpty()) {
                return "Node " + id + " still holds " + left;
            }

            for (Queue row : cluster.isAwake(id) ? cluster.facts(id).queues() : List.<Queue>of()) {
                if (heapBytes > 0 && row.limitBytes() > heapBytes) {
                    throw cluster.failure("Node " + id + " has a limit above its heap: " + row);
                } else if (row.name().equals("transactions") && row.bytes() != 0) {
                    return "Node " + id + " still counts memory: " + row;
                }
            }
        }
        for (int proxy : cluster.proxies().started()) {
            String left = cluster.proxies().get(proxy).proxy.unfinished();
            if (!left.isEmpty()) {
                return "Proxy " + proxy + " still holds " + left;
            }
        }
        return "";
    }
}
