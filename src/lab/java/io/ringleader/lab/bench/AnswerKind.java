package io.ringleader.lab.bench;

/** The outcome of an operation. */
public enum AnswerKind {
    /** A set was acknowledged. */
    STORED(false),
    /** A get found the value that belongs to the key. */
    HIT(false),
    /** A get found nothing. */
    MISS(false),
    /** A get returned a value that was never stored under this key, or the answer does not fit the command. */
    WRONG_ANSWER(true),
    /** The server answered with an error. */
    REFUSED(true),
    /** The connection was lost before the answer. */
    CONNECTION_LOST(true),
    /** No answer came within {@link Worker#DRAIN_NANOS} after the end of the measurement. */
    UNANSWERED(true),
    /**
     * The request was due, but it was not sent before the end of the measurement. Only a load with a fixed rate has
     * such requests. A few of them are normal, because they became due at the last moment. If there are many, the rate
     * is too high for the server.
     */
    UNSENT(false);

    private final boolean error;

    AnswerKind(boolean error) {
        this.error = error;
    }

    /** Returns whether this outcome is an error. With a healthy server, no operation has such an outcome. */
    public boolean isError() {
        return error;
    }
}
