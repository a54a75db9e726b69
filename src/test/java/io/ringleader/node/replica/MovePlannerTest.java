package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.ServerIds;
import io.ringleader.node.replica.MovePlanner.Learner;
import io.ringleader.node.replica.MovePlanner.Voter;
import io.ringleader.node.replica.MovePlanner.VoterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules of the planner in all states of small groups, and shows some examples. */
class MovePlannerTest {
    /** The difference between the ids of the voter and the learner of one node. */
    private static final long NEW = 1 << 16;

    private static final int NODES = 6;

    /** What a node can be for a group. The planner ignores the learners of nodes that are not wanted. */
    private record Part(VoterState voter, boolean isWanted, boolean hasLearner) {}

    private static final List<Part> PARTS = List.of(
            new Part(null, false, false),
            new Part(null, false, true),
            new Part(null, true, false),
            new Part(null, true, true),
            new Part(VoterState.STORES, false, false),
            new Part(VoterState.STORES, true, false),
            new Part(VoterState.SILENT, false, false),
            new Part(VoterState.SILENT, true, false),
            new Part(VoterState.SILENT, true, true),
            new Part(VoterState.DEAD, false, false),
            new Part(VoterState.DEAD, true, false),
            new Part(VoterState.DEAD, true, true));

    private record State(List<Voter> voters, List<Learner> learners, List<Integer> wanted, Map<Integer, String> zones) {
        State(List<Voter> voters, List<Learner> learners, List<Integer> wanted) {
            this(voters, learners, wanted, Map.of());
        }

        List<Long> next() {
            return MovePlanner.next(voters, learners, wanted, zones).voters();
        }

        List<Long> present() {
            return voters.stream().map(Voter::server).sorted().toList();
        }

        List<Long> added() {
            return next().stream().filter(server -> !present().contains(server)).toList();
        }

        List<Long> usableLearners() {
            return learners.stream().map(Learner::server).filter(this::isWanted).toList();
        }

        boolean isWanted(long server) {
            return wanted.contains(ServerIds.nodeOf(server));
        }

        List<Long> alive() {
            return voters.stream()
                    .filter(voter -> voter.health() != VoterState.DEAD
                            && !usableLearners().contains(voter.server() + NEW))
                    .map(Voter::server)
                    .toList();
        }

        boolean hasMajority() {
            return 2 * alive().size() > voters.size();
        }

        /** Returns the state when the silent voters answer again. If they stay silent, they soon count as dead. */
        State afterSilence() {
            List<Voter> then = voters.stream()
                    .map(each -> each.health() == VoterState.SILENT ? voter(each.server(), VoterState.STORES) : each)
                    .toList();
            return new State(then, learners, wanted, zones);
        }

        State withDiffering(long server) {
            List<Voter> then = voters.stream()
                    .map(each -> new Voter(each.server(), each.health(), each.server() == server))
                    .toList();
            return new State(then, learners, wanted, zones);
        }

        /** Returns the state when the step is complete. */
        State afterStep() {
            List<Long> next = next();
            List<Voter> then = new ArrayList<>(voters);
            then.removeIf(voter -> !next.contains(voter.server()));
            added().forEach(server -> then.add(new Voter(server, VoterState.STORES, false)));
            return new State(
                    then,
                    learners.stream()
                            .filter(each -> !next.contains(each.server()))
                            .toList(),
                    wanted,
                    zones);
        }
    }

    /**
     * Visits all states of six nodes in which node 1 leads, up to the order of the other nodes. Each state comes twice,
     * with the nodes in opposite orders.
     */
    private static void inAllStates(Consumer<State> check) {
        List<List<Part>> all = new ArrayList<>();
        for (boolean isWanted : new boolean[] {false, true}) {
            choose(List.of(new Part(VoterState.LEADS, isWanted, false)), 0, all);
        }
        assertThat(all).hasSize(8_736);
        for (List<Part> parts : all) {
            State state = new State(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            for (int node = 1; node <= NODES; node++) {
                Part part = parts.get(node - 1);
                if (part.voter() != null) {
                    state.voters().add(new Voter(node, part.voter(), false));
                }
                if (part.hasLearner()) {
                    state.learners().add(new Learner(node + NEW, false));
                }
                if (part.isWanted()) {
                    state.wanted().add(node);
                }
            }
            if (!state.wanted().isEmpty()) {
                check.accept(state);
                List.of(state.voters(), state.learners(), state.wanted()).forEach(Collections::reverse);
                check.accept(state);
            }
        }
    }

    private static void choose(List<Part> chosen, int from, List<List<Part>> all) {
        if (chosen.size() == NODES) {
            all.add(chosen);
            return;
        }
        for (int i = from; i < PARTS.size(); i++) {
            List<Part> more = new ArrayList<>(chosen);
            more.add(PARTS.get(i));
            choose(more, i, all);
        }
    }

    private static void holdsInAllStates(Predicate<State> rule) {
        inAllStates(state -> {
            if (!rule.test(state)) {
                throw new AssertionError(state + " leads to " + state.next());
            }
        });
    }

    @Tag("check")
    @Test
    void theNextVotersAreKnownReplicasOnDifferentNodes() {
        holdsInAllStates(state -> state.usableLearners().containsAll(state.added())
                && state.next().stream().map(ServerIds::nodeOf).distinct().count()
                        == state.next().size());
    }

    @Test
    void aGroupHasItsPresentSizeOrTheWantedSizeOrAnOddSizeBetweenThem() {
        holdsInAllStates(state -> {
            int size = state.next().size();
            int now = state.voters().size();
            int wanted = state.wanted().size();
            return size == now || size == wanted || (size % 2 == 1 && size > now && size < wanted);
        });
    }

    @Tag("check")
    @Test
    void aStepReplacesAtMostOneVoterOrAMinority() {
        holdsInAllStates(state -> state.next().size() > state.voters().size()
                || state.added().size() <= 1
                || 2 * state.added().size() < state.next().size());
    }

    /** This is the condition under which Raft appends the joint configuration. */
    @Tag("check")
    @Test
    void noStepWaitsForADeadVoter() {
        holdsInAllStates(state -> {
            List<Long> next = state.next();
            long staying = next.stream().filter(state.alive()::contains).count();
            return next.equals(state.present())
                    || (state.hasMajority()
                            && (staying + state.added().size() == next.size() || 2 * staying > next.size()));
        });
    }

    @Tag("check")
    @Test
    void noLivingVoterLeavesWhileADeadVoterStays() {
        holdsInAllStates(state -> state.next().containsAll(state.alive())
                || state.next().stream().allMatch(server -> state.alive().contains(server) || server >= NEW));
    }

    @Tag("check")
    @Test
    void aLivingVoterOnAWantedNodeStays() {
        holdsInAllStates(state -> state.alive().stream().filter(state::isWanted).allMatch(state.next()::contains));
    }

    @Tag("check")
    @Test
    void aVoterThatDiffersNeverBecomesTheOnlyLivingReplica() {
        holdsInAllStates(state -> state.alive().size() < 2
                || state.alive().stream()
                        .allMatch(differing -> state.withDiffering(differing).next().stream()
                                .filter(server -> server != differing.longValue())
                                .anyMatch(
                                        server -> server >= NEW || state.alive().contains(server))));
    }

    @Tag("check")
    @Test
    void aGroupGivesUpLivingVotersOnlyForALearnerOrAWantedMajority() {
        holdsInAllStates(state -> state.next().containsAll(state.alive())
                || !state.added().isEmpty()
                || 2 * state.next().stream().filter(state::isWanted).count()
                        > state.next().size());
    }

    @Tag("check")
    @Test
    void theStepsEndWithAsManyLivingVotersOnWantedNodesAsPossible() {
        holdsInAllStates(first -> {
            State state = first;
            for (int step = 0; step < NODES && !state.next().equals(state.present()); step++) {
                state = state.afterStep();
            }
            if (state.voters().size() > state.wanted().size()) {
                state = state.afterSilence().afterStep();
            }
            List<Long> alive = state.alive();
            boolean isAllUsed = state.usableLearners().isEmpty()
                    && state.voters().size() <= state.wanted().size();
            // one more voter would make an even number
            boolean waitsToGrow = state.usableLearners().size() == 1
                    && alive.size() == state.voters().size()
                    && alive.size() % 2 == 1
                    && alive.size() + 1 < state.wanted().size()
                    && alive.stream().allMatch(state::isWanted);
            // at least half of the smaller group would have to leave
            boolean waitsToShrink = state.usableLearners().isEmpty()
                    && alive.size() > state.wanted().size()
                    && 2 * alive.stream().filter(state::isWanted).count()
                            <= state.wanted().size();
            return state.next().equals(state.present())
                    && (!first.hasMajority() || isAllUsed || waitsToGrow || waitsToShrink);
        });
    }

    /** The leader fills one learner. Then all other learners appear, and all other living voters fall silent. */
    @Tag("check")
    @Test
    void aCopyThatHasBegunContinues() {
        holdsInAllStates(state -> !state.hasMajority()
                || state.learners().stream().allMatch(first -> {
                    if (new State(state.voters(), List.of(first), state.wanted())
                            .added()
                            .isEmpty()) {
                        return true;
                    }
                    List<Voter> silent = state.voters().stream()
                            .map(voter -> voter.health() == VoterState.STORES
                                    ? voter(voter.server(), VoterState.SILENT)
                                    : voter)
                            .toList();
                    List<Learner> all = state.learners().stream()
                            .map(each -> new Learner(each.server(), each == first))
                            .toList();
                    return new State(silent, all, state.wanted()).next().contains(first.server());
                }));
    }

    // ---- examples

    private static List<Long> shrink(VoterState third, VoterState fifth) {
        List<Voter> five = List.of(
                voter(1, VoterState.LEADS),
                voter(2, VoterState.STORES),
                voter(3, third),
                voter(4, VoterState.STORES),
                voter(5, fifth));
        return new State(five, List.of(), List.of(1, 2, 3)).next();
    }

    @Test
    void aGroupShrinksOnlyOntoVotersThatWork() {
        assertThat(shrink(VoterState.SILENT, VoterState.STORES)).hasSize(5);
        assertThat(shrink(VoterState.DEAD, VoterState.STORES)).containsExactly(1L, 2L, 4L);
        assertThat(shrink(VoterState.STORES, VoterState.SILENT)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aGroupKeepsItsVotersUntilItsOnlyWantedNodeHasALearner() {
        List<Voter> voters = voters(VoterState.LEADS, VoterState.STORES, VoterState.SILENT);
        assertThat(new State(voters, learners(), List.of(5)).next()).containsExactly(1L, 2L, 3L);
        assertThat(new State(voters, learners(5), List.of(5)).next()).containsExactly(5 + NEW);
    }

    /** Node n is in zone n % 3. The nodes up to {@code left} have left the ring, which does not know their zones. */
    private static State inZones(List<Integer> from, List<Integer> to, int left) {
        Map<Integer, String> zones = new HashMap<>();
        for (int node = left + 1; node <= 12; node++) {
            zones.put(node, "zone" + node % 3);
        }
        return new State(
                from.stream().map(node -> voter(node, VoterState.STORES)).toList(),
                to.stream()
                        .filter(node -> !from.contains(node))
                        .map(node -> new Learner(node + NEW, false))
                        .toList(),
                to,
                zones);
    }

    @Tag("check")
    @Test
    void noZoneGetsTheMajorityOnTheWayBetweenTwoRings() {
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            int left = random.nextInt(4);
            List<Integer> to = spreadOverZones(random, left);
            State state = inZones(spreadOverZones(random, 0), to, left);
            for (int step = 0; step < 5; step++) {
                state = state.afterStep();
                assertThat(hasZoneWithMajority(
                                state.present().stream().map(ServerIds::nodeOf).toList()))
                        .as("%s", state)
                        .isFalse();
            }
            assertThat(state.present().stream().map(ServerIds::nodeOf)).containsExactlyInAnyOrderElementsOf(to);
        }
    }

    /** Returns three or five nodes with ids above {@code left}, of which no zone has the majority. */
    private static List<Integer> spreadOverZones(Random random, int left) {
        int count = random.nextBoolean() ? 3 : 5;
        return Stream.generate(() -> random.ints(left + 1, 13)
                        .distinct()
                        .limit(count)
                        .boxed()
                        .toList())
                .filter(nodes -> !hasZoneWithMajority(nodes))
                .findFirst()
                .orElseThrow();
    }

    private static boolean hasZoneWithMajority(List<Integer> nodes) {
        return nodes.stream()
                .anyMatch(one ->
                        2 * nodes.stream().filter(other -> other % 3 == one % 3).count() > nodes.size());
    }

    @Test
    void aDeadVoterIsNotReplacedByASecondVoterOfAnotherZone() {
        Map<Integer, String> zones = Map.of(1, "a", 2, "b", 3, "c", 4, "a", 5, "b");
        List<Voter> voters = voters(VoterState.LEADS, VoterState.DEAD, VoterState.STORES);
        assertThat(new State(voters, learners(4), List.of(4, 5, 3), zones).next())
                .containsExactly(1L, 2L, 3L);
        assertThat(new State(voters, learners(4, 5), List.of(4, 5, 3), zones).next())
                .containsExactly(3L, 4 + NEW, 5 + NEW);
    }

    /** Without a zone that has two of four voters, the other two voters are no majority. */
    @Test
    void noZoneGetsHalfOfTheVotersOnTheWayToARingThatGivesItFewer() {
        Map<Integer, String> zones = Map.of(1, "a", 2, "b", 3, "c", 4, "a", 5, "b", 6, "c");
        List<Voter> voters = voters(VoterState.LEADS, VoterState.STORES, VoterState.STORES, VoterState.STORES);
        assertThat(new State(voters, learners(6, 5), List.of(6, 5, 2, 1), zones).next())
                .containsExactly(1L, 2L, 5 + NEW, 6 + NEW);
    }

    @Test
    void aGroupDoesNotShrinkToAZoneThatHasLeftTheRing() {
        List<Voter> voters = voters(VoterState.LEADS, VoterState.STORES, VoterState.STORES);
        assertThat(new State(voters, learners(), List.of(4), Map.of(4, "a")).next())
                .containsExactly(1L, 2L, 3L);
        assertThat(new State(voters, learners(4), List.of(4), Map.of(4, "a")).next())
                .containsExactly(4 + NEW);
    }

    @Test
    void theVoterThatLeavesIsInTheZoneOfTheVoterThatEnters() {
        assertThat(inZones(List.of(1, 2, 3), List.of(5, 6, 4), 0).next()).containsExactly(1L, 3L, 5 + NEW);
    }

    private static Voter voter(long server, VoterState health) {
        return new Voter(server, health, false);
    }

    /** Returns voters on the nodes 1, 2 and so on. */
    private static List<Voter> voters(VoterState... health) {
        return IntStream.range(0, health.length)
                .mapToObj(i -> voter(i + 1, health[i]))
                .toList();
    }

    private static List<Learner> learners(int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> new Learner(node + NEW, false))
                .toList();
    }

    @Test
    void aDeadVoterIsReplacedEvenIfTheRingNamesItsNode() {
        State state = new State(
                voters(VoterState.DEAD, VoterState.LEADS, VoterState.STORES), learners(4, 5), List.of(1, 4, 5));
        assertThat(MovePlanner.next(state.voters(), state.learners(), state.wanted(), Map.of()))
                .isEqualTo(new MovePlanner.VoterChange(List.of(2L, 3L, 4 + NEW), true));
        assertThat(state.afterStep().next()).containsExactly(2L, 4 + NEW, 5 + NEW);
    }

    @Test
    void aNodeThatHasLostItsVoterIsFilledFirst() {
        State state = new State(
                voters(VoterState.LEADS, VoterState.STORES, VoterState.SILENT), learners(4, 3), List.of(1, 4, 3));
        assertThat(state.next()).containsExactly(1L, 2L, 3 + NEW);
    }

    @Test
    void aSilentVoterLeavesFirstAndTheLeaderLast() {
        State state = new State(
                voters(VoterState.SILENT, VoterState.STORES, VoterState.LEADS), learners(4, 5), List.of(4, 5, 6));
        assertThat(state.next()).containsExactly(2L, 3L, 4 + NEW);
        assertThat(state.afterStep().next()).containsExactly(3L, 4 + NEW, 5 + NEW);
    }

    @Test
    void aVoterThatDiffersLeavesUnlessTheGroupNeedsIt() {
        Voter differs = new Voter(3, VoterState.STORES, true);
        List<Integer> wanted = List.of(1, 2, 3);
        assertThat(new State(
                                List.of(voter(1, VoterState.LEADS), voter(2, VoterState.STORES), differs),
                                learners(),
                                wanted)
                        .next())
                .containsExactly(1L, 2L);
        assertThat(new State(
                                List.of(voter(1, VoterState.LEADS), voter(2, VoterState.DEAD), differs),
                                learners(),
                                wanted)
                        .next())
                .containsExactly(1L, 2L, 3L);
    }
}
