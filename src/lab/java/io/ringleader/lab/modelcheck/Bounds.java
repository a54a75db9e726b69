package io.ringleader.lab.modelcheck;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The limits of the exploration. States beyond them are not visited.
 *
 * @param voters the number of voters in the first state. Their ids begin at 1
 * @param maxTerm the highest term that a node may reach
 * @param maxInFlight the most messages in the network at once. If a node sends one more, any one of them is lost
 * @param diskIsSlow whether writes wait for the disk, so that a crash can lose them; otherwise they are durable at once
 * @param isLed whether server 1 leads term 1 in the first state, and all voters know that its first entry is committed.
 *     Then a server may start an election at any moment, without a pre-vote. Otherwise nobody leads, and a server
 *     starts an election only after a timeout
 * @param changes the changes of the voters that a leader may be asked for. A server that is not a voter in the first
 *     state begins as a learner
 * @param budgets how often other events may happen; an event that is missing never happens
 * @param disks the prepared disks of the first state, by server. All other disks are empty
 * @param sendsSingleEntries whether an AppendEntries has one entry at most; otherwise it has all entries that are due
 */
record Bounds(
        int voters,
        long maxTerm,
        int maxInFlight,
        boolean diskIsSlow,
        boolean isLed,
        List<Configuration> changes,
        Map<Budget, Integer> budgets,
        Map<Integer, StableStorage> disks,
        boolean sendsSingleEntries) {

    static Bounds of(int voters, long maxTerm, int maxInFlight) {
        return new Bounds(voters, maxTerm, maxInFlight, false, false, List.of(), Map.of(), Map.of(), false);
    }

    Bounds with(Budget budget, int times) {
        if (times > Budget.MAX) {
            throw new IllegalArgumentException(
                    budget + " is counted up to " + Budget.MAX + ", " + times + " is too many.");
        }
        Map<Budget, Integer> more = new EnumMap<>(Budget.class);
        more.putAll(budgets);
        more.put(budget, times);
        return new Bounds(voters, maxTerm, maxInFlight, diskIsSlow, isLed, changes, more, disks, sendsSingleEntries);
    }

    Bounds withSlowDisks() {
        return new Bounds(voters, maxTerm, maxInFlight, true, isLed, changes, budgets, disks, sendsSingleEntries);
    }

    Bounds withLeader() {
        return new Bounds(voters, maxTerm, maxInFlight, diskIsSlow, true, changes, budgets, disks, sendsSingleEntries);
    }

    Bounds withChangeTo(long... servers) {
        List<Configuration> more = new ArrayList<>(changes);
        more.add(new Configuration(
                more.size() + 1, LongStream.of(servers).boxed().toList()));
        return new Bounds(voters, maxTerm, maxInFlight, diskIsSlow, isLed, more, budgets, disks, sendsSingleEntries);
    }

    /** Prepares the disk of a voter. Its log has one entry for each of {@code termsOfEntries}. */
    Bounds withDisk(int voter, HardState hardState, long... termsOfEntries) {
        List<Entry> log = new ArrayList<>();
        for (long term : termsOfEntries) {
            log.add(new Entry(log.size() + 1, term, EntryType.NOOP, new byte[0]));
        }
        Map<Integer, StableStorage> more = new TreeMap<>(disks);
        more.put(voter, new StableStorage(hardState, SnapshotPoint.NONE, first(), List.copyOf(log)));
        return new Bounds(voters, maxTerm, maxInFlight, diskIsSlow, isLed, changes, budgets, more, sendsSingleEntries);
    }

    Bounds withSingleEntries() {
        return new Bounds(voters, maxTerm, maxInFlight, diskIsSlow, isLed, changes, budgets, disks, true);
    }

    /** The disk of a server in the first state. */
    StableStorage firstDisk(int server) {
        return disks.getOrDefault(server, StableStorage.created(server <= voters ? first() : Configuration.NONE));
    }

    /** The configuration of the first state. */
    Configuration first() {
        return new Configuration(0, LongStream.rangeClosed(1, voters).boxed().toList());
    }

    /** All servers that vote at the beginning or may do so later. */
    int servers() {
        return changes.stream()
                .flatMap(change -> change.voters().stream())
                .mapToInt(Long::intValue)
                .reduce(voters, Math::max);
    }

    int budget(Budget budget) {
        return budgets.getOrDefault(budget, 0);
    }

    @Override
    public String toString() {
        return voters + " voters, terms to " + maxTerm + ", " + maxInFlight + " messages in flight, disks "
                + (diskIsSlow ? "slow" : "immediate") + (isLed ? ", led by 1" : "")
                + (changes.isEmpty() ? "" : ", changes to " + changes) + ", " + budgets
                + (disks.isEmpty() ? "" : ", prepared disks " + disks)
                + (sendsSingleEntries ? ", single entries" : "");
    }
}
