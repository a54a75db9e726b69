package io.ringleader.lab.project;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that a connected majority elects a leader, keeps the leader, and commits a command. */
final class Progress {
    /** Enough for a leader that repairs a log by one entry for each heartbeat. */
    private static final int LIMIT_SECONDS = 30;
    /** Longer than any election timeout, so a leader without heartbeats fails. */
    private static final int STABLE_SECONDS = 2;

    private final Cluster cluster;
    private final List<Integer> group;

    Progress(Cluster cluster, List<Integer> group) {
        this.cluster = cluster;
        this.group = group;
    }

    /** Returns the leader. */
    int awaitStableLeader() {
        int firstTerm = highestTerm();
        Set<Integer> ledTerms = new HashSet<>();
        long stableSince = cluster.now();
        for (long end = cluster.now() + LIMIT_SECONDS * 1000L; cluster.now() < end; ) {
            passTenMillis();
            int leader = agreedLeader();
            if (leader == Server.NOBODY || ledTerms.add(cluster.state(leader).term())) {
                stableSince = cluster.now();
            } else if (cluster.now() - stableSince >= STABLE_SECONDS * 1000L) {
                return leader;
            }
        }
        if (ledTerms.size() > 1) {
            throw stalled("none of their " + ledTerms.size() + " leaders has stayed for " + STABLE_SECONDS
                    + " s. The heartbeats of a leader must prevent further elections (§5.2).");
        } else if (group.stream().anyMatch(id -> cluster.state(id).isLeader())) {
            throw stalled("they are not all in the term of their leader. Every request and"
                    + " every reply with a higher term changes the term of its receiver (§5.1).");
        } else if (highestTerm() - firstTerm <= 1) {
            throw stalled("they have no leader, and start no election. A follower or a"
                    + " candidate starts one when its timeout elapses (§5.2).");
        }
        throw stalled("they have had no leader in " + (highestTerm() - firstTerm)
                + " terms. Check that timeouts are random, that a new term frees the vote,"
                + " and that a bare majority wins (§5.2).");
    }

    /** Gives a command to the leader, and waits until all servers of the group have committed it. */
    void awaitCommit(int leader) {
        int term = cluster.state(leader).term();
        String command = cluster.propose(leader);
        for (long end = cluster.now() + LIMIT_SECONDS * 1000L; cluster.now() < end; ) {
            passTenMillis();
            if (group.stream().allMatch(id -> hasCommitted(id, command))) {
                return;
            }
        }
        List<Integer> lacking =
                group.stream().filter(id -> index(id, command) == 0).toList();
        String subject = "the command " + command + " that leader " + leader + " got in term " + term;
        if (!lacking.isEmpty()) {
            throw stalled(subject + " is not in the logs of " + lacking
                    + ". A leader appends a command, and retries until each follower has it (§5.3).");
        }
        throw stalled(subject + " is not committed on "
                + group.stream().filter(id -> !hasCommitted(id, command)).toList()
                + ", although it is in their logs. See the rules for commitIndex in Figure 2.");
    }

    private void passTenMillis() {
        for (int i = 0; i < 10; i++) {
            cluster.passMillisecond();
        }
    }

    /** Returns the leader if all servers of the group are in its term, otherwise {@link Server#NOBODY}. */
    private int agreedLeader() {
        int leader = Server.NOBODY;
        for (int id : group) {
            if (cluster.state(id).term() != cluster.state(group.get(0)).term()) {
                return Server.NOBODY;
            }
            leader = cluster.state(id).isLeader() ? id : leader;
        }
        return leader;
    }

    private int highestTerm() {
        return group.stream().mapToInt(id -> cluster.state(id).term()).max().orElseThrow();
    }

    private boolean hasCommitted(int id, String command) {
        int index = index(id, command);
        return index > 0 && index <= cluster.state(id).commitIndex();
    }

    /** Returns 0 if the log lacks the command. */
    private int index(int id, String command) {
        return cluster.state(id).log().stream()
                        .map(Rules.Entry::command)
                        .toList()
                        .indexOf(command)
                + 1;
    }

    private Mistake stalled(String text) {
        return new Mistake("The servers " + group + " have been connected for " + LIMIT_SECONDS + " s, but " + text);
    }
}
