package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The file that says which fast tests notice each mutant. {@link TableRun} writes it. */
final class MutantTable {
    static final Path FILE = Path.of("src/lab/mutants/table.tsv");

    private static final String HEAD = """
            # Written by `make mutants TABLE=1`. The columns: a mutant, how many fast tests reach the code that it changes, how many
            # of these tests ran with the mutant, and then the tests that noticed it. `make mutant-rows` does not count the fast tests: "?".""";

    /** @param noticing tests such as {@code raft.RaftTest#aLeader...} */
    record Row(String reaching, int run, List<String> noticing) {}

    private final Path file;
    private final Map<String, Row> rows = new LinkedHashMap<>();

    MutantTable(Path file) throws IOException {
        this.file = file;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (!line.startsWith("#")) {
                List<String> cells = List.of(line.split("\t"));
                List<String> noticing = cells.subList(3, cells.size());
                rows.put(cells.get(0), new Row(cells.get(1), Integer.parseInt(cells.get(2)), noticing));
            }
        }
    }

    /** Returns the tests that noticed the mutant with this name, or none if it has no row. */
    List<String> noticing(String mutant) {
        return rows.containsKey(mutant) ? rows.get(mutant).noticing() : List.of();
    }

    boolean hasRow(Mutant mutant) {
        return rows.containsKey(mutant.name());
    }

    void put(String mutant, Row row) {
        rows.put(mutant, row);
    }

    /** Writes the rows of these mutants, in their order. */
    void write(List<Mutant> mutants) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEAD));
        for (Mutant mutant : mutants) {
            Row row = rows.get(mutant.name());
            if (row != null) {
                List<String> cells = new ArrayList<>(List.of(mutant.name(), row.reaching(), "" + row.run()));
                cells.addAll(row.noticing());
                lines.add(String.join("\t", cells));
            }
        }
        Files.write(file, lines);
    }
}
