package io.ringleader.lab.linearizability;

/**
 * One command on one key, from its invocation to its outcome. A get of several keys is one operation for each key,
 * because writes of other clients may take effect between these operations. Immutable.
 *
 * <p>The order of events in the history decides which of two operations came first. Times matter only for expiry, and
 * for people who read the history.
 *
 * @param id the number of the operation in the order of invocation, from 0
 * @param client the client; it may have several operations under way
 * @param key Latin-1, one character per byte; null for {@link Command.FlushAll}
 * @param answer null unless the outcome is {@link Outcome#COMPLETED}
 * @param invokedAt the number of the invocation among the events of the history, from 0
 * @param completedAt the number of the event at which the answer came or the client gave up; {@link #NEVER} if neither
 *     happened
 * @param invokedNanos when the client sent the command, in nanoseconds since the beginning of the history
 * @param completedNanos when the answer came or the client gave up; {@link Long#MAX_VALUE} if neither happened
 */
public record Operation(
        int id,
        int client,
        String key,
        Command command,
        Outcome outcome,
        Answer answer,
        int invokedAt,
        int completedAt,
        long invokedNanos,
        long completedNanos) {
    /** The number of an event that did not happen. It is higher than all other numbers. */
    public static final int NEVER = Integer.MAX_VALUE;

    /** The outcome of an operation. */
    public enum Outcome {
        /**
         * The operation took effect between invocation and return, and has an answer. The answer may also be a refusal.
         */
        COMPLETED,
        /** The operation certainly had no effect, and never will. The checker ignores it. */
        NOT_APPLIED,
        /** The operation may take effect at any time after its invocation, or never. */
        UNKNOWN
    }

    public Operation {
        if ((outcome == Outcome.COMPLETED) != (answer != null)) {
            throw new IllegalArgumentException(
                    "Operation " + id + " is " + outcome + ", but its answer is " + answer + ".");
        }
        if ((key == null) != (command instanceof Command.FlushAll)) {
            throw new IllegalArgumentException("Operation " + id + " is " + command + " of the key " + key
                    + ": every command but flush_all has a key.");
        }
    }

    /** Returns the command as text, without its key. Shortens a long value. */
    public String asked() {
        return Text.command(command, "");
    }

    /** Returns the answer as text. If there is none, returns the outcome. Shortens a long value. */
    public String heard() {
        return answer == null ? outcome.name() : answer.toString();
    }

    public boolean isCompleted() {
        return outcome == Outcome.COMPLETED;
    }

    /** Returns whether the operation certainly changed nothing, because it only read the item or was refused. */
    boolean isLook() {
        if (!isCompleted()) {
            return false;
        }
        return switch (answer.status()) {
            case MISS, NOT_FOUND, NOT_STORED, EXISTS, NON_NUMERIC -> true;
            case HIT ->
                command instanceof Command.Fetch fetch
                        && fetch.exptime() == null
                        && (Boolean.FALSE.equals(answer.won()) || !fetch.canWin());
            default -> false;
        };
    }

    /** Returns the number of the event before which the operation must have taken effect. */
    int deadline() {
        return isCompleted() ? completedAt : NEVER;
    }

    /** Returns the time before which the operation must have taken effect. */
    long deadlineNanos() {
        return isCompleted() ? completedNanos : Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        String until = completedAt == NEVER ? "..." : completedNanos / 1000 + " us";
        return "#" + id + " client " + client + " [" + invokedNanos / 1000 + " us, " + until + "] " + Text.command(this)
                + " -> " + heard();
    }
}
