package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The volatile state of leaders (Figure 2), reinitialised after each election. Immutable.
 *
 * @param firstIndex the index of the first entry of the leader's term
 * @param matchIndex for each server, including the leader: the highest index that is known to be durable there. If a
 *     server is missing, its index is 0
 * @param round the last round of heartbeats that the leader has begun (thesis §6.4)
 * @param answered for each other server: the latest round of heartbeats that the server has answered
 * @param reads the reads that the leader has not answered yet: its own reads, and the {@code ReadIndex} messages of
 *     followers
 * @param ordered whether the leader has asked a server to start an election
 * @param goal the new voters that were requested, until the leader appends the joint configuration for them;
 *     {@link Configuration#NONE} if there is no such request
 * @param removed the servers that the leader has notified of their removal from the group
 */
record Leading(
        long firstIndex,
        SortedMap<Long, Long> matchIndex,
        long round,
        SortedMap<Long, Long> answered,
        SortedMap<Asker, Read> reads,
        boolean ordered,
        Configuration goal,
        SortedSet<Long> removed) {

    /**
     * Who waits for a read index. If {@code server} is the leader, {@code id} is the id of its own read. If
     * {@code server} is a follower, {@code id} is the number of the {@code ReadIndex} that it has sent.
     */
    record Asker(long server, long id) implements Comparable<Asker> {
        @Override
        public int compareTo(Asker other) {
            return server == other.server ? Long.compare(id, other.id) : Long.compare(server, other.server);
        }
    }

    /**
     * A read that waits.
     *
     * @param commitIndex the leader's commit index when the read arrived
     * @param round the last round of heartbeats that had begun when the read arrived
     * @param mustSee the highest index that any server had committed when the read arrived; 0 for a
     *     {@code ReadIndex}, because the reads arrived earlier, and {@link Following} has this index
     * @param leased whether it was possible that the leader had a lease when the read arrived
     */
    record Read(long commitIndex, long round, long mustSee, boolean leased) {}

    static final Leading NOT = from(0);

    static Leading from(long firstIndex) {
        return new Leading(
                firstIndex,
                new TreeMap<>(),
                0,
                new TreeMap<>(),
                new TreeMap<>(),
                false,
                Configuration.NONE,
                new TreeSet<>());
    }

    long matchIndex(long server) {
        return matchIndex.getOrDefault(server, 0L);
    }

    /**
     * Returns the largest index that a majority of the voters has on disk. In a joint configuration, a majority of the
     * old voters and a majority of the new voters must have it.
     */
    long matchedByMajority(Configuration configuration) {
        return matchIndex.values().stream()
                .filter(index -> Membership.isMajority(configuration, server -> matchIndex(server) >= index))
                .max(Long::compare)
                .orElse(0L);
    }

    // ---- each of these methods returns a changed copy

    Leading withMatch(long server, long index) {
        return new Leading(firstIndex, put(matchIndex, server, index), round, answered, reads, ordered, goal, removed);
    }

    Leading withRound(long begun) {
        return new Leading(firstIndex, matchIndex, Math.max(round, begun), answered, reads, ordered, goal, removed);
    }

    Leading withAnswer(long server, long answeredRound) {
        return answeredRound <= answered.getOrDefault(server, 0L)
                ? this
                : with(put(answered, server, answeredRound), reads);
    }

    Leading withRead(Asker asker, Read read) {
        return with(answered, put(reads, asker, read));
    }

    Leading withoutRead(Asker asker) {
        SortedMap<Asker, Read> fewer = new TreeMap<>(reads);
        fewer.remove(asker);
        return with(answered, fewer);
    }

    /**
     * Removes a {@code ReadIndex} that the leader has answered. Also removes all earlier {@code ReadIndex} messages of
     * the same server, because the reply answers them, too.
     */
    Leading withoutReadsUpTo(Asker asker) {
        SortedMap<Asker, Read> fewer = new TreeMap<>(reads);
        fewer.keySet().removeIf(other -> other.server() == asker.server() && other.id() <= asker.id());
        return with(answered, fewer);
    }

    private Leading with(SortedMap<Long, Long> nowAnswered, SortedMap<Asker, Read> nowReads) {
        return new Leading(firstIndex, matchIndex, round, nowAnswered, nowReads, ordered, goal, removed);
    }

    Leading havingOrdered() {
        return new Leading(firstIndex, matchIndex, round, answered, reads, true, goal, removed);
    }

    Leading withGoal(Configuration wanted) {
        return new Leading(firstIndex, matchIndex, round, answered, reads, ordered, wanted, removed);
    }

    Leading withRemoved(long server) {
        SortedSet<Long> more = new TreeSet<>(removed);
        more.add(server);
        return new Leading(firstIndex, matchIndex, round, answered, reads, ordered, goal, more);
    }

    private static <K, V> SortedMap<K, V> put(Map<K, V> map, K key, V value) {
        SortedMap<K, V> changed = new TreeMap<>(map);
        changed.put(key, value);
        return changed;
    }

    @Override
    public String toString() {
        return "match " + matchIndex + ", round " + round + " answered " + answered + ", " + reads.size() + " reads"
                + (goal.equals(Configuration.NONE) ? "" : ", goal " + goal)
                + (removed.isEmpty() ? "" : ", removed " + removed);
    }
}
