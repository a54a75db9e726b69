package io.ringleader.lab.sim.check;

/** Why a node may answer a command with "busy" or "unavailable". {@link Excuses} finds the evidence. */
public enum Excuse {
    /** The answer is judged strictly. */
    NONE("none"),
    NO_MEMBER("the node is not in the ring"),
    FAULT("a fault lasts, and hits the route"),
    RECOVERY("a fault has just ended, and the route does not work yet"),
    HOLD("a backup may hold transactions"),
    MEMORY("a budget of the node is full"),
    BACKLOG("more is in flight than slow machines can commit");

    private final String text;

    Excuse(String text) {
        this.text = text;
    }

    /** The name under which the coverage counts the answers for which this excuse held. */
    public String ofAnswers() {
        return "answers with the excuse: " + text;
    }

    /** The name under which the coverage counts the errors among these answers. */
    String ofErrors() {
        return "errors with the excuse: " + text;
    }
}
