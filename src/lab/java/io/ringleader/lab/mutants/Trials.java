package io.ringleader.lab.mutants;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program of {@code make mutants}: runs a {@link Trial} of every mutant, and prints a table. */
@Command(name = "make mutants", mixinStandardHelpOptions = true)
final class Trials implements Callable<Integer> {
    private static final File TABLE_OUTPUT = new File("target/mutants.log");
    private static final int REASON_CHARS_MAX = 110;
    /** Without a mutant, all random tests run, which can take 15 minutes on a slow machine. */
    private static final long LIMIT_MINUTES = 30;

    /** @param line what {@link Trial} printed */
    private record Verdict(Mutant mutant, String[] line) {
        boolean caught() {
            return line[0].equals(Trial.CAUGHT);
        }

        String row() {
            String what = caught() ? line[1] : "**nothing**";
            String seeds = caught() ? line[2] : "";
            String seconds = caught() ? line[3] : "";
            String reason = caught() ? line[4] : line[0];
            String shown = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) + "…" : reason;
            return "| `" + mutant.name() + "` | " + mutant.breaks() + " | " + what + " | " + seeds + " | " + seconds
                    + " | " + shown.replace("|", "\\|") + " |";
        }
    }

    @Option(names = "--only", description = "A regular expression for a part of the names of the mutants.")
    private String only = "";

    @Option(names = "--table", description = "Writes the table of mutants and the tests that notice them.")
    private boolean writesTable;

    @Option(names = "--seconds", description = "For the table: how long to look for more tests that notice a mutant.")
    private double seconds = 0.5;

    private Path directory;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Trials()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (writesTable) {
            return writeTable();
        }
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "mutants")), "trials");
        if (only.isEmpty()) {
            String[] original = trial(Optional.empty());
            if (!original[0].equals(Trial.SURVIVED)) {
                System.err.println("A test fails even without a mutant: " + String.join(" ", original));
                return 1;
            }
        }
        System.out.println("| mutant | breaks | caught by | seeds | seconds | as |");
        System.out.println("| --- | --- | --- | --- | --- | --- |");
        List<Mutant> chosen =
                Mutant.all().stream().filter(each -> each.isSelectedBy(only)).toList();
        List<Mutant> unnoticed = judge(chosen).stream()
                .filter(each -> !each.caught())
                .map(Verdict::mutant)
                .toList();
        if (!unnoticed.isEmpty()) {
            System.err.println("Nothing notices these mutants: " + unnoticed);
        }
        return unnoticed.isEmpty() ? 0 : 1;
    }

    /** Starts {@link TableRun} until the table is complete. */
    private int writeTable() throws IOException, InterruptedException {
        ProcessBuilder run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-Xmx2g",
                        // Each mutant has new classes, and runs too briefly for the optimising compiler.
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ChangedClasses.CLASS_PATH,
                        TableRun.class.getName(),
                        only,
                        Double.toString(seconds))
                .redirectErrorStream(true)
                .redirectOutput(TABLE_OUTPUT);
        System.out.println("Writing " + MutantTable.FILE + ". The output of the tests goes to " + TABLE_OUTPUT + ".");
        int exit;
        do {
            exit = run.start().waitFor();
        } while (exit == TableRun.AGAIN);
        return exit;
    }

    private List<Verdict> judge(List<Mutant> mutants) throws Exception {
        ExecutorService workers =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<Future<Verdict>> futures = new ArrayList<>();
            for (Mutant mutant : mutants) {
                futures.add(workers.submit(() -> new Verdict(mutant, trial(Optional.of(mutant)))));
            }
            List<Verdict> verdicts = new ArrayList<>();
            for (Future<Verdict> future : futures) {
                verdicts.add(future.get());
                System.out.println(verdicts.getLast().row());
            }
            return verdicts;
        } finally {
            workers.shutdownNow();
        }
    }

    private String[] trial(Optional<Mutant> mutant) throws IOException, InterruptedException {
        String classPath = ChangedClasses.CLASS_PATH;
        if (mutant.isPresent()) {
            Path classes = directory.resolve(mutant.get().name());
            mutant.get().compile(classPath, classes);
            classPath = classes + File.pathSeparator + classPath;
        }
        Path output = directory.resolve(mutant.map(Mutant::name).orElse("original") + ".txt");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1g",
                "-cp",
                classPath,
                Trial.class.getName()));
        mutant.map(Mutant::name).ifPresent(command::add);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES);
        process.destroyForcibly();
        return verdict(output, ended);
    }

    private static String[] verdict(Path output, boolean ended) {
        try {
            List<String> lines = Files.readAllLines(output, StandardCharsets.UTF_8);
            return lines.stream()
                    .filter(line -> line.startsWith(Trial.CAUGHT) || line.equals(Trial.SURVIVED))
                    .findFirst()
                    .orElseGet(() -> (ended ? "no verdict: " : "no verdict in time: ")
                            + lines.stream().limit(20).collect(Collectors.joining(" ")))
                    .split("\t");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
