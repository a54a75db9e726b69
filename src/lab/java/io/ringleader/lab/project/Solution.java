package io.ringleader.lab.project;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The compiled Raft of a student. */
public final class Solution {
    private final Constructor<? extends Rules> constructor;

    private Solution(Constructor<? extends Rules> constructor) {
        this.constructor = constructor;
    }

    /**
     * Compiles all Java files below a folder.
     *
     * @param classes a directory for the class files. Class files of an earlier compilation are deleted
     * @throws Mistake if the files do not compile, or lack the class {@code Node}
     */
    public static Solution compile(Path folder, Path classes) throws IOException {
        if (!Files.isRegularFile(folder.resolve("Node.java"))) {
            throw new Mistake("The file " + folder.resolve("Node.java") + " is missing.");
        }
        ClassLoader loader = StudentCode.compile(List.of(folder), List.of(), classes);
        try {
            var constructor = loader.loadClass("Node").asSubclass(Rules.class).getDeclaredConstructor(Server.class);
            constructor.setAccessible(true);
            return new Solution(constructor);
        } catch (ReflectiveOperationException | ClassCastException _) {
            throw new Mistake(
                    "The class Node must be in no package, implement Rules, and have a constructor Node(Server).");
        }
    }

    Rules create(Server server) throws ReflectiveOperationException {
        return constructor.newInstance(server);
    }
}
