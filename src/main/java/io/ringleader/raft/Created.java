package io.ringleader.raft;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * Records that the node has created a replica of the group. All later records of the group belong to this replica,
 * until the replica is {@link Deleted}. The owner writes this record itself, before the first start of the replica.
 *
 * @param server the id of the new replica. No other replica ever has this id
 * @param configuration the configuration that the replica uses until its log contains one. For a learner, this is
 *     {@link Configuration#NONE}. It learns the voters from the leader's log or snapshot
 */
public record Created(long server, Configuration configuration) implements Durable {
    /** Checks the id. */
    public Created {
        if (server == HardState.NOBODY) {
            throw new IllegalArgumentException("No server has the id " + HardState.NOBODY + ". Count from 1.");
        }
    }

    /**
     * Returns the first record of a replica of a new group. All replicas of the group must name the same voters.
     *
     * @throws IllegalArgumentException if the server is not among the voters, or an id is 0 or repeated
     */
    public static Created voter(long server, Collection<Long> voters) {
        if (voters.contains(HardState.NOBODY) || new HashSet<>(voters).size() < voters.size()) {
            throw new IllegalArgumentException(
                    "The voters are " + voters + ". Give each voter an id of its own, and count from 1.");
        }
        if (!voters.contains(server)) {
            throw new IllegalArgumentException("Server " + server + " is not among the voters " + voters
                    + ". Name it too, or use Created.learner for a replica that joins a running group.");
        }
        return new Created(server, new Configuration(0, List.copyOf(voters)));
    }

    /** Returns the first record of a replica that will join a running group, see {@link Raft#changeVoters}. */
    public static Created learner(long server) {
        return new Created(server, Configuration.NONE);
    }
}
