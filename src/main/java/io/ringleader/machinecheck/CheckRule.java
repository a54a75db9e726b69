package io.ringleader.machinecheck;

import io.ringleader.machinecheck.CheckStep.Kind;
import java.util.List;

/**
 * The rules of {@code StateMachineCheck}. The check reports the first rule that a machine breaks, because each remedy
 * assumes that the earlier rules hold.
 */
public enum CheckRule {
    SCRIPT(
            "the script has failed",
            "A script must end without an exception.",
            "See the cause of this error. If query may throw, catch its exception in the script."),
    NO_EXCEPTION(
            "the machine has thrown an exception",
            "apply and save must not throw, because an exception stops the replica.",
            "Let apply return an error as its result, or check the command before you submit it."),
    STABLE_RESULT(
            "a result has changed after its call",
            "The machine must not change an array that it has returned, because another thread reads it.",
            "Return a new array."),
    DETERMINISM(
            "two replicas disagree after the same calls",
            "The state and the results must depend only on the commands.",
            "Use no clock, random number, static field or identity hash code. Put times and random\n"
                    + "numbers into the command. Keep local timers and metrics out of results and snapshots.\n"
                    + "If both snapshots hold the same state, let save write it in a sorted order."),
    QUERY(
            "two replicas disagree after only one has answered a question",
            "query must change nothing.",
            "Move the change into a command. Even get changes a LinkedHashMap in access order."),
    SAVE(
            "two replicas disagree after only one has saved a snapshot",
            "save must change nothing.",
            "Let save only read the state. It must not drain, sort or clean up a collection."),
    RESTART(
            "two replicas disagree after one has restarted from its snapshot",
            "load must restore all that decides a later result.",
            "Save and load each field, and close your own streams at the end of save.\n"
                    + "A flush does not finish a gzip stream.\n"
                    + "Let no result depend on the order of a HashMap or HashSet."),
    INSTALL(
            "two replicas disagree after one has loaded the leader's snapshot",
            "load must replace the whole state, even in a used machine.",
            "Let load first clear each collection and cache, and set each field."),
    COPY(
            "a repeated command has changed the state or returned another result",
            "A copy of a command must change nothing. An immediate copy must return the original's result.",
            "Give each command a client id and a number. A client must wait for each result before it\n"
                    + "uses its next number. Remember the last number and result of each client. If a number is\n"
                    + "not higher, only return this result (section 8 of the Raft paper). An answer such as\n"
                    + "\"duplicate\" is not enough, because after UNKNOWN the client gets only the copy's result."),
    RESTART_AND_COPY(
            "after a restart, the machine has not recognized a repeated command",
            "A machine must recognize a copy of a command even after load.",
            "Save and load the last number and result of each client.");

    public final String headline;
    public final String text;
    public final String remedy;

    CheckRule(String headline, String text, String remedy) {
        this.headline = headline;
        this.text = text;
        this.remedy = remedy;
    }

    /** Returns the rule that is broken if the replicas disagree after these steps. */
    static CheckRule testedBy(List<CheckStep> steps) {
        if (has(steps, Kind.COPY)) {
            return has(steps, Kind.RESTART) ? RESTART_AND_COPY : COPY;
        } else if (has(steps, Kind.INSTALL)) {
            return INSTALL;
        } else if (has(steps, Kind.RESTART)) {
            return RESTART;
        } else if (has(steps, Kind.SAVE)) {
            return SAVE;
        }
        return steps.stream().anyMatch(CheckStep::isOnlyAtA) ? QUERY : DETERMINISM;
    }

    private static boolean has(List<CheckStep> steps, Kind kind) {
        return steps.stream().anyMatch(step -> step.kind() == kind);
    }

    boolean isBefore(CheckRule other) {
        return compareTo(other) < 0;
    }
}
