package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The runs with which the exercises of the database begin do no damage if the code is right. */
class DamageRunsTest {
    @Test
    void aCounterCountsOnce() {
        assertNoDamage("once");
    }

    @Test
    void anAcknowledgedWriteSurvivesAPowerCut() {
        assertNoDamage("group-commit");
    }

    @Test
    void aNewNodeMovesLittleMoreThanItsShare() {
        assertNoDamage("ring");
    }

    @Test
    void aTransferKeepsTheSumOfTheAccounts() {
        assertNoDamage("two-phase");
    }

    @Test
    void aLockLastsForItsTimeToLive() {
        assertNoDamage("expiry");
    }

    private static void assertNoDamage(String exercise) {
        String story = DamageRuns.story(exercise);
        assertThat(story).withFailMessage(() -> story).endsWith(DamageRuns.NO_DAMAGE);
        // A student sees this when the exercise is solved.
        System.out.printf("%nRingleader now runs with your code:%n%n%s%n", story.indent(2));
    }
}
