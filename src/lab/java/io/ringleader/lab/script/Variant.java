package io.ringleader.lab.script;

/**
 * Says which variant of Raft runs: the real Raft, or a mutant with a mistake. The compiled classes contain both
 * versions of each method that a mutant changes. At each call, they ask this class which version to run.
 */
public final class Variant {
    /** The name of the real Raft. */
    public static final String REAL = "";

    private static String chosen = REAL;

    private Variant() {}

    /** Chooses the variant for all nodes. Choose it before you create the first node. */
    public static void choose(String name) {
        chosen = name;
    }

    public static boolean is(String name) {
        return chosen.equals(name);
    }
}
