package io.ringleader.node.replica;

import io.ringleader.gateway.ServerIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the next voters of a group, on its way to the nodes that the ring assigns to it. A pure function: the leader
 * asks again every second, and follows the newest result.
 *
 * <ul>
 *   <li><b>Dead voters leave first</b>, even if the ring names their nodes. Suppose a group moves from nodes 1, 2 and 3
 *       to nodes 1, 4 and 5, and node 1 dies. Then the voters become 2, 3 and 4, and then 2, 4 and 5. So the group
 *       survives the next failure. Node 2 leaves when node 1 is back and has a new replica.
 *   <li><b>Steps are small</b>, because each new voter needs a copy of all data, and may turn out to be slow or broken.
 *       A step replaces at most one of three voters, or two of five. But a group grows from three voters to five in a
 *       single step, because four voters survive no more failures than three.
 *   <li><b>A copy that has begun continues.</b> A short failure of a voter or another new replica does not change which
 *       learners are filled.
 *   <li><b>A group does not shrink onto a silent voter.</b> Suppose five voters shrink to three, one of which has just lost
 *       its disk: the group would delete two sound replicas, and survive no failure. So it waits until that voter answers or is dead.
 *   <li><b>A group does not shrink onto voters that have to leave.</b> Suppose nodes 1, 2 and 3 hand over to node 4 alone: the
 *       only replica would be on node 1, which may be about to fail. So the group waits until node 4 has a learner.
 *       A voter whose state differs has to leave, even if the ring names its node.
 *   <li><b>No zone gets half of the voters on the way.</b> The voter that leaves is in the zone of the voter that
 *       enters. If that is not enough, the group takes all remaining steps at once, or waits until it can.
 * </ul>
 *
 * The plan only says whom the leader fills. Raft decides when it is safe to let the learners vote (thesis §4.2.1).
 */
final class MovePlanner {
    /** What the leader knows of a voter. Voters that have to leave are removed from the end of the list. */
    enum VoterState {
        LEADS,
        STORES,
        /** The voter does not store entries at this moment, but did so not long ago. */
        SILENT,
        /** The voter has stored no entries for long. */
        DEAD
    }

    /** @param differs whether the state of the voter differs from the state of a majority, see {@link ReplicaDigests} */
    record Voter(long server, VoterState health, boolean differs) {
        boolean works() {
            return health == VoterState.LEADS || health == VoterState.STORES;
        }
    }

    /**
     * A replica that could become a voter. If a voter is on the same node, the node has lost that voter, for example
     * with its disk.
     *
     * @param isBeingFilled whether the leader already sends its data to the learner
     */
    record Learner(long server, boolean isBeingFilled) {}

    /**
     * @param voters the voters after the step, in ascending order; the present voters if nothing can be done now
     * @param repairs whether the group lacks a working voter now. Such a step goes before the steps of other groups
     */
    record VoterChange(List<Long> voters, boolean repairs) {}

    private MovePlanner() {}

    /**
     * @param announced at most one learner for each node
     * @param wanted the nodes that the ring assigns to the group
     * @param zones the zone of each node of the ring; empty if the ring has no zones
     */
    static VoterChange next(
            List<Voter> voters, List<Learner> announced, List<Integer> wanted, Map<Integer, String> zones) {
        List<Learner> learners = announced.stream()
                .filter(learner -> wanted.contains(ServerIds.nodeOf(learner.server())))
                .toList();
        List<Voter> alive = voters.stream()
                .filter(voter -> voter.health() != VoterState.DEAD)
                .filter(voter -> learners.stream().noneMatch(learner -> isSameNode(learner.server(), voter.server())))
                .toList();
        List<Voter> trusted = voters.stream().filter(voter -> !voter.differs()).toList();
        boolean repairs = alive.size() < voters.size() || trusted.size() < voters.size();
        List<Long> next;
        if (!isMajority(alive, voters)) {
            next = servers(voters); // the group can commit nothing, so a copy would only delay other groups
        } else if (trusted.size() < voters.size() && isMajority(alive, trusted)) {
            next = servers(trusted); // the nodes of the other voters then create new learners
        } else {
            next = replace(voters, alive, learners, wanted, zones);
            boolean addsNode = next.stream().anyMatch(server -> !hasNode(servers(voters), server));
            boolean shrinks = next.size() < voters.size();
            List<Integer> nodes = next.stream().map(ServerIds::nodeOf).toList();
            if (((addsNode || shrinks) && exposesZone(nodes, wanted, zones))
                    || (shrinks && exposesRemovedZone(nodes, zones))) {
                List<Long> last = Stream.concat(
                                servers(alive).stream(), learners.stream().map(Learner::server))
                        .filter(server -> wanted.contains(ServerIds.nodeOf(server)))
                        .toList();
                next = last.size() == wanted.size() ? last : servers(voters);
            }
            if (shrinksOntoSilentVoter(voters, next) || shrinksOntoLeavingVoters(alive, next, wanted)) {
                next = servers(voters);
            }
        }
        return new VoterChange(next.stream().sorted().toList(), repairs);
    }

    /** A step with a learner does not count, because its copy must continue. */
    private static boolean shrinksOntoSilentVoter(List<Voter> voters, List<Long> next) {
        return servers(voters).containsAll(next)
                && voters.stream()
                        .anyMatch(voter -> voter.health() == VoterState.SILENT && next.contains(voter.server()))
                && voters.stream().anyMatch(voter -> voter.works() && !next.contains(voter.server()));
    }

    /** Returns whether the step only removes living voters, and at least half of the remaining voters have to leave, too. */
    private static boolean shrinksOntoLeavingVoters(List<Voter> alive, List<Long> next, List<Integer> wanted) {
        long leaving = alive.stream()
                .filter(voter -> next.contains(voter.server()))
                .filter(voter -> voter.differs() || !wanted.contains(ServerIds.nodeOf(voter.server())))
                .count();
        return next.size() < alive.size() && servers(alive).containsAll(next) && 2 * leaving >= next.size();
    }

    private static List<Long> replace(
            List<Voter> voters,
            List<Voter> alive,
            List<Learner> learners,
            List<Integer> wanted,
            Map<Integer, String> zones) {
        int usable = alive.size() + learners.size();
        int oddUsable = usable % 2 == 0 ? usable - 1 : usable;
        int size =
                usable >= wanted.size() ? wanted.size() : Math.min(wanted.size(), Math.max(voters.size(), oddUsable));
        List<Long> next = new ArrayList<>(servers(alive));
        next.removeIf(server -> !wanted.contains(ServerIds.nodeOf(server)));

        int addedMax = size > voters.size() ? size : Math.max(1, (size - 1) / 2);
        List<Long> present = servers(voters);
        learners.stream()
                .sorted(Comparator.comparing((Learner learner) -> !learner.isBeingFilled())
                        .thenComparing(learner -> !hasNode(present, learner.server()))
                        .thenComparing(learner -> wanted.indexOf(ServerIds.nodeOf(learner.server()))))
                .limit(Math.min(addedMax, size - next.size()))
                .forEach(learner -> next.add(learner.server()));

        // The fittest of the other voters keep the remaining places, if possible in zones that have no place yet.
        List<String> taken =
                next.stream().map(server -> zones.get(ServerIds.nodeOf(server))).toList();
        Predicate<String> isTaken = zone -> zone != null && taken.contains(zone);
        List<Voter> others = voters.stream()
                .filter(voter -> !hasNode(next, voter.server()))
                .sorted(Comparator.comparing((Voter voter) -> !alive.contains(voter))
                        .thenComparing(voter -> isTaken.test(zones.get(ServerIds.nodeOf(voter.server()))))
                        .thenComparing(voter -> alive.contains(voter) ? voter.health() : VoterState.DEAD)
                        .thenComparing(voter -> !wanted.contains(ServerIds.nodeOf(voter.server()))))
                .limit(size - next.size())
                .toList();
        next.addAll(servers(others));
        return next;
    }

    /** Returns whether a zone has more {@link #power} among the next nodes than among the wanted nodes. */
    private static boolean exposesZone(List<Integer> next, List<Integer> wanted, Map<Integer, String> zones) {
        return zones.values().stream().anyMatch(zone -> power(zone, next, zones) > power(zone, wanted, zones));
    }

    /**
     * Returns whether half of the next nodes may be in a zone that the ring no longer has. Suppose three voters shrink to
     * one, whose node has left the ring: the group would then depend on the zone of this node.
     */
    private static boolean exposesRemovedZone(List<Integer> next, Map<Integer, String> zones) {
        long removed = next.stream().filter(node -> !zones.containsKey(node)).count();
        return !zones.isEmpty() && 2 * removed >= next.size();
    }

    /**
     * Returns 1 if the zone may have the majority of the nodes, 0 if it may have half of them, and otherwise -1. The
     * ring has no zone for a removed node, so this method counts such a node in every zone.
     */
    private static int power(String zone, List<Integer> nodes, Map<Integer, String> zones) {
        long inZone = nodes.stream()
                .filter(node -> zones.getOrDefault(node, zone).equals(zone))
                .count();
        return Long.signum(2 * inZone - nodes.size());
    }

    private static boolean isMajority(List<Voter> alive, List<Voter> of) {
        return 2 * of.stream().filter(alive::contains).count() > of.size();
    }

    private static List<Long> servers(List<Voter> voters) {
        return voters.stream().map(Voter::server).toList();
    }

    private static boolean hasNode(List<Long> servers, long server) {
        return servers.stream().anyMatch(each -> isSameNode(each, server));
    }

    private static boolean isSameNode(long one, long other) {
        return ServerIds.nodeOf(one) == ServerIds.nodeOf(other);
    }
}
