package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/**
 * A small change of the source that breaks a rule. The tests must notice each mutant. If they do not, a test is
 * missing. There are two lists in {@code src/lab/mutants}: {@code mutants.toml} has possible faults, and
 * {@code faults.toml} has faults that Ringleader really had.
 *
 * @param name describes the change in a few words with hyphens
 * @param breaks the rule that the mutant breaks, with the source of the rule
 * @param edits one or more, in one or more files
 * @param tests the tests that know a fault, such as {@code raft.RaftTest#aLeader...}; may be empty for possible faults
 */
public record Mutant(String name, String breaks, List<Edit> edits, List<String> tests) {
    private static final Path MUTANTS = Path.of("src/lab/mutants/mutants.toml");
    private static final Path FAULTS = Path.of("src/lab/mutants/faults.toml");

    /** Returns the possible faults in the order of their list. */
    public static List<Mutant> all() throws IOException {
        return read(MUTANTS);
    }

    /** Returns the faults that Ringleader had, in the order of their list. */
    static List<Mutant> faults() throws IOException {
        return read(FAULTS);
    }

    static List<Mutant> ofBothLists() throws IOException {
        return Stream.concat(all().stream(), faults().stream()).toList();
    }

    private static List<Mutant> read(Path file) throws IOException {
        TomlParseResult list = Toml.parse(file);
        if (list.hasErrors()) {
            throw new IllegalStateException(file + ": " + list.errors());
        }
        List<Mutant> mutants = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Object each : list.getArrayOrEmpty("mutant").toList()) {
            Mutant mutant = of((TomlTable) each);
            if (!names.add(mutant.name())) {
                throw new IllegalStateException(file + " lists the mutant " + mutant.name() + " twice.");
            }
            mutants.add(mutant);
        }
        return mutants;
    }

    /** @throws IllegalArgumentException if there is no such mutant; the message lists the existing ones */
    public static Mutant named(String name) throws IOException {
        List<Mutant> all = ofBothLists();
        return all.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("There is no mutant \"" + name + "\" in "
                        + all.stream().map(Mutant::name).toList()));
    }

    private static Mutant of(TomlTable table) {
        String name = required(table, "name");
        List<Edit> edits = new ArrayList<>(List.of(edit(name, table)));
        for (Object each : table.getArrayOrEmpty("also").toList()) {
            edits.add(edit(name, (TomlTable) each));
        }
        TomlArray tests = table.getArrayOrEmpty("tests");
        return new Mutant(
                name,
                required(table, "breaks"),
                edits,
                tests.toList().stream().map(String.class::cast).toList());
    }

    private static Edit edit(String name, TomlTable table) {
        return new Edit(name, required(table, "file"), required(table, "from"), required(table, "to"));
    }

    private static String required(TomlTable table, String key) {
        String value = table.getString(key);
        if (value == null) {
            throw new IllegalStateException("A mutant has no \"" + key + "\": " + table.toMap());
        }
        return value.strip();
    }

    @Override
    public String toString() {
        return name;
    }

    /** Whether a part of the name matches this regular expression. */
    boolean isSelectedBy(String only) {
        return name.matches(".*(" + only + ").*");
    }

    /** The changed package, without the common prefix. */
    String packageName() {
        String file = edits.get(0).file();
        return file.substring(0, file.indexOf('/'));
    }

    /** Returns the only edit, for programs that show or weave a single change. */
    public Edit edit() {
        if (edits.size() > 1) {
            throw new IllegalArgumentException("The mutant " + name + " changes more than one text.");
        }
        return edits.get(0);
    }

    /** Writes the changed classes into the directory, which is created. It must come first on the class path. */
    void compile(String classPath, Path directory) throws IOException {
        new MutantCompiler(classPath).compile("The mutant " + name, mutated(), directory);
    }

    /** Returns the changed sources. */
    public List<SourceText> mutated() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Edit edit : edits) {
            String source =
                    sources.containsKey(edit.file()) ? sources.get(edit.file()) : Files.readString(edit.source());
            sources.put(edit.file(), edit.apply(source));
        }
        return sources.entrySet().stream()
                .map(each -> new SourceText(each.getKey(), each.getValue()))
                .toList();
    }
}
