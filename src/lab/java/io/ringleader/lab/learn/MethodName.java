package io.ringleader.lab.learn;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A method or a test that an {@link Exercise} names.
 *
 * @param inPackage below {@code io.ringleader}
 */
record MethodName(String inPackage, String type, String name) {
    static final String RAFT = "raft";
    private static final Pattern FORM = Pattern.compile("(?:([a-z.]+)\\.)?([A-Z]\\w*)\\.(\\w+)");

    /** Reads a name such as {@code store.transaction.Ballot.outcome}. A name without a package is in the package raft. */
    static MethodName of(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "An exercise names \"" + text + "\", which is neither Class.method nor package.Class.method.");
        }
        return new MethodName(Objects.requireNonNullElse(parts.group(1), RAFT), parts.group(2), parts.group(3));
    }

    /** Returns the file of the class, below its source root. */
    String source() {
        return "io/ringleader/" + inPackage.replace('.', '/') + "/" + type + ".java";
    }

    /** Returns the name by which {@code NamedTests} finds the test. */
    String asTest() {
        return inPackage + "." + type + "#" + name;
    }

    @Override
    public String toString() {
        return type + "." + name;
    }
}
