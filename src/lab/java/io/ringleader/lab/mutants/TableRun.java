package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A process that writes the {@link MutantTable}. First it runs each fast test once, and records how long the test takes
 * and which {@link Probes} it passes. Then it runs each mutant with the tests that reach the mutant: first those of the same class or package, and among them the quickest.
 *
 * <p>All results go into journals in {@code target/mutants}, so the next process resumes the work. A mutant can make a
 * test run forever, or fill the heap. Such a test has noticed the mutant, and the process ends with {@link #AGAIN}.
 */
final class TableRun {
    /** The exit code that asks for a new process. */
    static final int AGAIN = 3;

    private static final Path WORK = Path.of("target/mutants");
    private static final String PASSES = "passes";
    private static final String FAILS = "fails";
    private static final String NEVER_ENDS = "never-ends";
    private static final long ORIGINAL_MILLIS_MAX = 120_000;
    private static final int NOTICING_MAX = 5;

    /** A test that passes without a mutant, with the names of the mutants that it reaches. */
    private record FastTest(String name, long millis, List<String> reaches) {}

    private final List<Mutant> mutants;
    private final MutantCompiler compiler = new MutantCompiler(ChangedClasses.CLASS_PATH);
    private final MutantTable table = new MutantTable(MutantTable.FILE);
    private ChangedClasses classes;
    private boolean isSpoiled;

    private TableRun() throws IOException {
        mutants = Mutant.ofBothLists();
    }

    /** @param args a regular expression that selects mutants, and the seconds of tests for each mutant */
    public static void main(String[] args) throws IOException, InterruptedException {
        System.setProperty("jqwik.shrinking.default", "OFF");
        System.setProperty("jqwik.database", "");
        TableRun run = new TableRun();
        List<FastTest> tests = run.fastTests();
        for (Mutant mutant : run.mutants) {
            if (mutant.isSelectedBy(args[0])) {
                run.table.put(mutant.name(), run.row(mutant, tests, Math.round(1000 * Double.parseDouble(args[1]))));
                run.table.write(run.mutants);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private List<FastTest> fastTests() throws IOException, InterruptedException {
        // A new mutant needs a new probe, and therefore a new journal.
        int version = mutants.stream().map(Mutant::name).toList().hashCode();
        Journal journal = new Journal(WORK.resolve("reached-" + Integer.toHexString(version) + ".tsv"));
        List<FastTest> tests = new ArrayList<>();
        for (String test : NamedTests.fast()) {
            List<String> words = List.of(journal.result(test, () -> probe(test)).split(" "));
            endIfSpoiled();
            if (words.get(0).equals(PASSES)) {
                tests.add(new FastTest(test, Long.parseLong(words.get(1)), words.subList(2, words.size())));
            } else {
                System.out.println("The table leaves out " + test + ", which does not pass without a mutant.");
            }
        }
        return tests;
    }

    /** Runs a test with the probes. Returns the outcome, the milliseconds, and the mutants that the test reached. */
    private String probe(String test) throws IOException, InterruptedException {
        if (classes == null) {
            load("The code with probes", Probes.inserted(mutants), "probes");
        }
        boolean[] reached = new boolean[mutants.size()];
        try {
            classes.loadClass(Probes.class.getName()).getField("reached").set(null, reached);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        long begunNanos = System.nanoTime();
        String outcome = outcome(test, ORIGINAL_MILLIS_MAX);
        return outcome + " " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos)
                + IntStream.range(0, reached.length)
                        .filter(i -> reached[i])
                        .mapToObj(i -> " " + mutants.get(i).name())
                        .collect(Collectors.joining());
    }

    /**
     * Runs tests that together take {@code millis} without a mutant, or twenty times as long while no test has noticed the
     * mutant. Stops when five tests have noticed it. The tests that the table already names run first, and in any case.
     */
    private MutantTable.Row row(Mutant mutant, List<FastTest> tests, long millis)
            throws IOException, InterruptedException {
        List<String> known = Stream.concat(mutant.tests().stream(), table.noticing(mutant.name()).stream())
                .toList();
        String changed = mutant.edits().get(0).file().replace(".java", "Test").replace('/', '.');
        List<FastTest> reaching = tests.stream()
                .filter(test -> test.reaches().contains(mutant.name()))
                .sorted(Comparator.comparing((FastTest test) -> !known.contains(test.name()))
                        .thenComparing(test -> -commonLength(test.name(), changed))
                        .thenComparing(FastTest::millis))
                .toList();
        Journal journal = new Journal(WORK.resolve("outcomes").resolve(mutant.name() + ".tsv"));
        classes = null;
        List<String> noticing = new ArrayList<>();
        int run = 0;
        long spentMillis = 0;
        for (FastTest test : reaching) {
            boolean isEnough = noticing.size() >= NOTICING_MAX || spentMillis >= (noticing.isEmpty() ? 20 : 1) * millis;
            if (isEnough && !known.contains(test.name())) {
                break;
            }
            long limitMillis = 10_000 + 5 * test.millis();
            String outcome = journal.result(test.name(), () -> {
                if (classes == null) {
                    load("The mutant " + mutant, mutant.mutated(), mutant.name());
                }
                return outcome(test.name(), limitMillis);
            });
            endIfSpoiled();
            run++;
            spentMillis += outcome.equals(NEVER_ENDS) ? limitMillis : test.millis();
            if (!outcome.equals(PASSES)) {
                noticing.add(test.name());
            }
        }
        return new MutantTable.Row(
                Integer.toString(reaching.size()),
                run,
                noticing.stream().sorted().toList());
    }

    /** Returns how many packages and classes two names have in common at their beginning. */
    private static int commonLength(String test, String changed) {
        return Arrays.mismatch(test.split("[.#]"), changed.split("[.#]"));
    }

    private void load(String what, List<SourceText> sources, String name) throws IOException {
        Path directory = Files.createTempDirectory(WORK, name);
        compiler.compile(what, sources, directory);
        classes = ChangedClasses.of(directory);
    }

    private String outcome(String test, long limitMillis) throws InterruptedException {
        FutureTask<Void> task = new FutureTask<>(() -> {
            classes.run(test);
            return null;
        });
        Thread thread = Thread.ofPlatform().name(test).daemon().unstarted(task);
        thread.setContextClassLoader(classes);
        thread.start();
        try {
            task.get(limitMillis, TimeUnit.MILLISECONDS);
            return PASSES;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AssertionError) {
                return FAILS;
            }
            isSpoiled = e.getCause() instanceof OutOfMemoryError;
            // Otherwise the test was skipped, and has noticed nothing.
            return isSpoiled ? NEVER_ENDS : PASSES;
        } catch (TimeoutException _) {
            isSpoiled = true;
            return NEVER_ENDS;
        }
    }

    private void endIfSpoiled() {
        if (isSpoiled) {
            Runtime.getRuntime().halt(AGAIN);
        }
    }
}
