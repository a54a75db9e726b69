package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The program of {@code make mutant-rows}: writes single rows of the {@link MutantTable}. It runs only the tests that a mutant
 * names, first without the mutant and then with it.
 */
final class NamedRows {
    private final Set<String> passWithoutMutant = new HashSet<>();

    private NamedRows() {}

    /** @param args a regular expression that selects mutants. An empty expression selects the mutants without a row */
    public static void main(String[] args) throws IOException {
        System.setProperty("jqwik.shrinking.default", "OFF");
        System.setProperty("jqwik.database", "");
        List<Mutant> all = Mutant.ofBothLists();
        MutantTable table = new MutantTable(MutantTable.FILE);
        List<Mutant> chosen = all.stream()
                .filter(each -> args[0].isEmpty() ? !table.hasRow(each) : each.isSelectedBy(args[0]))
                .toList();
        if (chosen.isEmpty() && !args[0].isEmpty()) {
            System.err.println("No name of a mutant in src/lab/mutants matches \"" + args[0] + "\".");
            System.exit(2);
        }
        NamedRows rows = new NamedRows();
        int exit = 0;
        for (Mutant mutant : chosen) {
            List<String> noticing = rows.noticing(mutant);
            if (noticing.isEmpty()) {
                System.err.println(mutant + ": no row. Its \"tests\" must name a test that fails with this mutant.");
                exit = 1;
            } else {
                System.out.println(mutant + ": noticed by " + noticing);
                table.put(mutant.name(), new MutantTable.Row("?", mutant.tests().size(), noticing));
                table.write(all);
            }
        }
        System.exit(exit); // a failed test may have left threads
    }

    /** @throws AssertionError if a test fails even without the mutant */
    private List<String> noticing(Mutant mutant) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/mutants")), mutant.name());
        mutant.compile(ChangedClasses.CLASS_PATH, directory);
        List<String> noticing = new ArrayList<>();
        for (String test : mutant.tests()) {
            if (passWithoutMutant.add(test)) {
                NamedTests.run(NamedRows.class.getClassLoader(), test);
            }
            try (ChangedClasses classes = ChangedClasses.of(directory)) {
                classes.run(test);
            } catch (AssertionError noticed) {
                noticing.add(test);
            }
        }
        return noticing;
    }
}
