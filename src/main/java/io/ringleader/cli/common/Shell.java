package io.ringleader.cli.common;

/** Writes the words of suggested commands so that a user can paste them into a shell. */
public final class Shell {
    private Shell() {}

    /** Returns the word in single quotes, unless a shell takes all its characters literally. */
    public static String quoted(String word) {
        return word.matches("[\\w/.+:,@%-][\\w/.+:,@%=-]*") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
