package io.ringleader.lab.mutants;

import io.ringleader.lab.script.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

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

    private static final String VARIANT = "io.ringleader.lab.script.Variant";

    /** An edit, and the condition under which the changed body runs instead of the original body. */
    private record Change(String condition, Edit edit) {}

    private Weaver() {}

    /**
     * Compiles the original and the mutants with these names into the directory, which is created. The directory must
     * come before the original classes on the class path.
     *
     * @param classPath of the original, with {@link Variant}
     * @throws IllegalArgumentException if there is no such mutant, or if it cannot be woven
     */
    public static void weave(List<String> names, String classPath, Path directory) throws IOException {
        List<Change> changes = new ArrayList<>();
        for (String name : names) {
            changes.add(new Change(
                    VARIANT + ".is(\"" + name + "\")", Mutant.named(name).edit()));
        }
        changes.add(new Change("!" + VARIANT + ".is(" + VARIANT + ".REAL)", UNCHECKED));
        new MutantCompiler(classPath).compile("The program with the mutants " + names, woven(changes), directory);
    }

    /** Like {@link #weave}, but {@link FaultSwitch} chooses any number of the faults, and all checks stay on. */
    static void weaveFaults(List<Mutant> faults, String classPath, Path directory) throws IOException {
        List<Change> changes = faults.stream()
                .flatMap(fault -> fault.edits().stream())
                .map(edit -> new Change(FaultSwitch.class.getName() + ".isOn(\"" + edit.mutant() + "\")", edit))
                .toList();
        new MutantCompiler(classPath).compile("The program with the faults " + faults, woven(changes), directory);
    }

    private static List<SourceText> woven(List<Change> changes) throws IOException {
        Map<String, List<Change>> files = changes.stream()
                .collect(Collectors.groupingBy(change -> change.edit().file(), TreeMap::new, Collectors.toList()));
        List<SourceText> sources = new ArrayList<>();
        for (Map.Entry<String, List<Change>> file : files.entrySet()) {
            String source = Files.readString(file.getValue().get(0).edit().source());
            List<Change> ofMethods = new ArrayList<>();
            for (Change change : file.getValue()) {
                if (addsField(change.edit(), source)) {
                    source = change.edit().apply(source);
                } else {
                    ofMethods.add(change);
                }
            }
            sources.add(new SourceText(file.getKey(), woven(source, ofMethods)));
        }
        return sources;
    }

    /** Returns whether the edit only appends a declaration to another one. The original code ignores a new field. */
    private static boolean addsField(Edit edit, String source) {
        int at = edit.position(source);
        return edit.from().endsWith(";")
                && edit.to().startsWith(edit.from())
                && SourceMethod.around(source, at, at + edit.from().length()).isEmpty();
    }

    /**
     * Returns the source. Each method that a mutant changes contains an {@code if} that chooses between the bodies. If
     * several conditions of a method hold, the first one wins.
     */
    private static String woven(String original, List<Change> changes) {
        Map<SourceMethod, Map<String, String>> bodies = new TreeMap<>(Comparator.comparing(SourceMethod::bodyStart));
        for (Change change : changes) {
            Edit edit = change.edit();
            SourceMethod method = methodAround(edit, original, edit.position(original));
            String unchanged = original.substring(method.bodyStart(), method.bodyEnd());
            bodies.computeIfAbsent(method, _ -> new LinkedHashMap<>())
                    .compute(change.condition(), (condition, body) -> edit.apply(body == null ? unchanged : body));
        }
        StringBuilder woven = new StringBuilder();
        int copied = 0;
        for (SourceMethod method : bodies.keySet()) {
            woven.append(original, copied, method.bodyStart()).append("{ ");
            bodies.get(method).forEach((condition, body) -> woven.append("if (" + condition + ") " + body + " else "));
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
