package io.ringleader.lab.mutants;

import io.ringleader.lab.script.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compiles several mutants and the original into one program. {@link Variant} chooses between them while the program
 * runs. Only the methods that a mutant changes exist twice. For example, the mutant {@code two-votes-in-one-term}
 * changes the method {@code onRequestVote}, which becomes:
 *
 * <pre>
 * void onRequestVote(RequestVote request, long nowNanos) {
 *     if (Variant.is("two-votes-in-one-term")) { the changed body } else { the original body }
 * }
 * </pre>
 *
 * <p>The original stops a node whose {@code Invariants} do not hold. In the mutants, such a node goes on. Otherwise the
 * node would stop just before it does harm, and nobody could see the harm.
 */
public final class Weaver {
    /** A node does not stop before it does harm. */
    private static final Edit UNCHECKED =
            new Edit("unchecked", "raft/Invariants.java", "if (!holds) {", "if (false) {");

    /** A change, and the condition under which the changed body runs instead of the original body. */
    private record Change(String condition, Edit edit) {
        static Change of(Edit edit) {
            return new Change("io.ringleader.lab.script.Variant.is(\"" + edit.mutant() + "\")", edit);
        }
    }

    private Weaver() {}

    /**
     * Compiles the original and the mutants with these names into the directory, which is created. The directory must
     * come before the original classes on the class path.
     *
     * @param classPath of the original, with {@link Variant}
     * @throws IllegalArgumentException if there is no such mutant, or if it cannot be woven
     */
    public static void weave(List<String> names, String classPath, Path directory) throws IOException {
        Map<String, List<Change>> changes = new TreeMap<>();
        for (String name : names) {
            Edit edit = Mutant.named(name).edit();
            changes.computeIfAbsent(edit.file(), file -> new ArrayList<>()).add(Change.of(edit));
        }
        changes.computeIfAbsent(UNCHECKED.file(), file -> new ArrayList<>())
                .add(new Change(
                        "!io.ringleader.lab.script.Variant.is(io.ringleader.lab.script.Variant.REAL)", UNCHECKED));
        List<SourceText> sources = new ArrayList<>();
        for (Map.Entry<String, List<Change>> file : changes.entrySet()) {
            String original = Files.readString(file.getValue().get(0).edit().source());
            sources.add(new SourceText(file.getKey(), woven(original, file.getValue())));
        }
        new MutantCompiler(classPath).compile("The program with the mutants " + names, sources, directory);
    }

    /** Returns the source. Each method that a mutant changes contains an {@code if} that chooses between the bodies. */
    private static String woven(String original, List<Change> changes) {
        Map<Integer, SourceMethod> methods = new TreeMap<>();
        Map<Integer, StringBuilder> choices = new TreeMap<>();
        for (Change change : changes) {
            Edit edit = change.edit();
            int at = edit.position(original);
            SourceMethod method = methodAround(edit, original, at);
            methods.put(method.bodyStart(), method);
            choices.computeIfAbsent(method.bodyStart(), start -> new StringBuilder())
                    .append("if (" + change.condition() + ") ")
                    .append(original, method.bodyStart(), at)
                    .append(edit.to())
                    .append(original, at + edit.from().length(), method.bodyEnd())
                    .append(" else ");
        }
        StringBuilder woven = new StringBuilder();
        int copied = 0;
        for (SourceMethod method : methods.values()) {
            woven.append(original, copied, method.bodyStart()).append("{ ");
            woven.append(choices.get(method.bodyStart()));
            woven.append(original, method.bodyStart(), method.bodyEnd()).append(" }");
            copied = method.bodyEnd();
        }
        return woven.append(original.substring(copied)).toString();
    }

    public static SourceMethod methodAround(Edit edit, String original, int at) {
        SourceMethod method = SourceMethod.around(original, at, at + edit.from().length())
                .orElseThrow(() -> new IllegalArgumentException("The mutant " + edit.mutant()
                        + " cannot be woven, because it changes a text outside of the methods in " + edit.file()
                        + ": " + edit.from()));
        if (method.callsConstructor()) {
            throw new IllegalArgumentException("The mutant " + edit.mutant()
                    + " cannot be woven, because it changes a constructor that begins with this(...) or super(...) in "
                    + edit.file() + ".");
        }
        return method;
    }
}
