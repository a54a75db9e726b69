package io.ringleader.node.replica;

import static io.ringleader.node.replica.LeaderRule.Fitness.BEHIND;
import static io.ringleader.node.replica.LeaderRule.Fitness.GONE;
import static io.ringleader.node.replica.LeaderRule.Fitness.NO_DISK;
import static io.ringleader.node.replica.LeaderRule.Fitness.SLOW_DISK;
import static io.ringleader.node.replica.LeaderRule.Fitness.SOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.replica.LeaderRule.Fitness;
import io.ringleader.node.replica.LeaderRule.Voter;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 1 is the preferred leader, and a transfer to it is due. */
class LeaderRuleTest {
    private static List<Voter> voters(Fitness... fitness) {
        return IntStream.range(0, fitness.length)
                .mapToObj(i -> new Voter(i + 1, fitness[i]))
                .toList();
    }

    private static int shouldLead(int leader, List<Voter> voters) {
        return LeaderRule.shouldLead(voters, voters.get(leader - 1), 1);
    }

    /** All states of five voters. */
    private static Stream<List<Voter>> allStates() {
        Fitness[] all = Fitness.values();
        return IntStream.range(0, (int) Math.pow(all.length, 5))
                .mapToObj(state -> voters(IntStream.range(0, 5)
                        .mapToObj(i -> all[state / (int) Math.pow(all.length, i) % all.length])
                        .toArray(Fitness[]::new)));
    }

    @Test
    void thePreferredLeaderLeadsOnlyWhenItHasAppliedItsLog() {
        assertThat(shouldLead(2, voters(BEHIND, SOUND, SOUND))).isEqualTo(2);
        assertThat(shouldLead(2, voters(SOUND, SOUND, SOUND))).isEqualTo(1);
    }

    @Test
    void aStoppingLeaderChoosesTheBestVoterThatIsLeft() {
        assertThat(shouldLead(2, voters(BEHIND, GONE, SOUND))).isEqualTo(3);
        assertThat(shouldLead(2, voters(BEHIND, GONE, GONE))).isEqualTo(1);
        assertThat(shouldLead(2, voters(GONE, GONE, GONE))).isEqualTo(2);
    }

    @Test
    void slowDisksAreBetterThanADiskThatHangs() {
        assertThat(shouldLead(1, voters(NO_DISK, SLOW_DISK, SLOW_DISK))).isEqualTo(2);
    }

    @Test
    void aSlowDiskIsBetterThanALogThatIsNotApplied() {
        assertThat(shouldLead(1, voters(BEHIND, SLOW_DISK, SLOW_DISK))).isEqualTo(2);
    }

    @Test
    void votersTakeTurnsInTheOrderOfTheirFitnessAndThenOfTheRing() {
        List<Voter> voters = voters(GONE, BEHIND, SOUND, SOUND, NO_DISK);
        assertThat(voters.stream().map(voter -> LeaderRule.turn(voters, voter))).containsExactly(4, 2, 0, 1, 3);
    }

    @Test
    void inAllStatesTheSuccessorIsNoWorseAndKeepsTheLeadership() {
        allStates().forEach(voters -> {
            for (Voter leader : voters) {
                Voter successor = voters.get(shouldLead(leader.node(), voters) - 1);
                assertThat(successor.fitness()).as("%s of %s", leader, voters).isLessThanOrEqualTo(leader.fitness());
                assertThat(shouldLead(successor.node(), voters))
                        .as("%s of %s", leader, voters)
                        .isEqualTo(successor.node());
            }
        });
    }
}
