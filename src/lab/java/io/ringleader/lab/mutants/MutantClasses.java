package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Path;

/** Compiles mutants for tests that run whole nodes. Stateless. */
public final class MutantClasses {
    private MutantClasses() {}

    /**
     * Compiles the mutant with this name into the directory, which is created. The directory must come before the
     * original classes on the class path.
     *
     * @param classPath of the original
     * @throws IllegalArgumentException if there is no such mutant; the message lists the existing ones
     */
    public static void compile(String name, String classPath, Path directory) throws IOException {
        Mutant.named(name).compile(classPath, directory);
    }
}
