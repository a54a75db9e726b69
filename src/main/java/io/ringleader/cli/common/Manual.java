package io.ringleader.cli.common;

/** The parts of the manual to which the messages of several commands point. */
public final class Manual {
    /** The procedure for all directories that have gone back in time, or have missed a recovery or a repartition. */
    public static final String REVERTED_NODES = "\"Reverted nodes\" in docs/rare-procedures.md";

    private Manual() {}
}
