package io.ringleader.node.replica;

import io.ringleader.gateway.ServerIds;
import io.ringleader.store.command.StateDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the digests that the replicas of one partition have made after the same entry. The digests must be equal,
 * because the state depends only on the log. If the digest of one replica differs, the memory or processor of its
 * machine has failed, or there is a bug. A replica that differs from a majority is no longer trusted: its leader
 * removes it from the group, and its node creates a new replica, which the leader fills.
 */
public final class ReplicaDigests {
    private static final Logger log = LoggerFactory.getLogger(ReplicaDigests.class);

    private final int partition;
    private long index;
    /** By format and server: the digest of its state after the entry at {@link #index}. */
    private final Map<Integer, Map<Long, Long>> byFormat = new TreeMap<>();

    private final Set<Long> distrusted = new HashSet<>();
    /**
     * Whether the replicas have different digests, and no majority of the replicas has the same digest. Then it is
     * unknown which state is right.
     */
    private boolean undecided;

    private long differences;

    ReplicaDigests(int partition) {
        this.partition = partition;
    }

    /**
     * Adds the digest of a replica, and compares it with the digests of the other replicas after the same entry. Only
     * digests of the same format are compared, because the nodes do not learn of a new version at the same entry.
     *
     * @param voters the servers that vote. Digests of other servers are ignored
     */
    void add(StateDigest digest, List<Long> voters) {
        if (digest.index() < index || !voters.contains(digest.server())) {
            return;
        }
        if (digest.index() > index) {
            index = digest.index();
            byFormat.clear();
        }
        Map<Long, Long> values = byFormat.computeIfAbsent(digest.format(), _ -> new TreeMap<>());
        values.put(digest.server(), digest.value());
        Map<Long, List<Long>> servers = new HashMap<>();
        values.forEach((server, value) ->
                servers.computeIfAbsent(value, _ -> new ArrayList<>()).add(server));
        if (servers.size() > 1) {
            judge(values, servers, voters);
        } else if (values.size() == voters.size()) {
            undecided = false;
        }
    }

    private void judge(Map<Long, Long> values, Map<Long, List<Long>> servers, List<Long> voters) {
        List<Long> right = servers.values().stream()
                .filter(equal -> 2 * equal.size() > voters.size())
                .findFirst()
                .orElse(List.of());
        if (!right.isEmpty()) {
            undecided = false;
            values.keySet().stream()
                    .filter(server -> !right.contains(server) && distrusted.add(server))
                    .forEach(server -> {
                        differences++;
                        log.error(
                                "Partition {}: the state of node {} after entry {} differs from that of nodes {}. It is replaced by"
                                        + " a copy of theirs. Check the memory of its machine",
                                partition,
                                ServerIds.nodeOf(server),
                                index,
                                nodes(right));
                    });
        } else if (values.size() == voters.size() && !undecided) {
            undecided = true;
            differences++;
            log.error(
                    "Partition {}: the states of nodes {} after entry {} differ, and no majority shows which one is right",
                    partition,
                    nodes(values.keySet()),
                    index);
        }
    }

    private static List<Integer> nodes(Iterable<Long> servers) {
        List<Integer> nodes = new ArrayList<>();
        servers.forEach(server -> nodes.add(ServerIds.nodeOf(server)));
        return nodes;
    }

    /** Returns the given voters, but leaves out each replica whose state has differed from the state of a majority. */
    List<Long> trusted(List<Long> voters) {
        return voters.stream().filter(server -> !distrusted.contains(server)).toList();
    }

    /**
     * Returns whether this node knows of a difference between the states of the replicas. If some replicas differ from
     * a majority, the result is true until they have been removed from the voters. If no majority has the same state,
     * nobody knows which replicas are wrong. Then the result is true at least until a later comparison finds a
     * majority.
     */
    boolean differ(List<Long> voters) {
        return undecided || !Collections.disjoint(distrusted, voters);
    }

    /** How often a difference between the replicas was found since this node started. */
    public long differences() {
        return differences;
    }
}
