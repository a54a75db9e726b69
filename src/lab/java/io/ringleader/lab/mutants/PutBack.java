package io.ringleader.lab.mutants;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Puts the faults of {@code faults.toml} back, one at a time, and runs {@code ringleader simulate} until it notices the
 * fault. It takes hours, so it runs only on request: {@code make put-back}. {@code ONLY=regex} selects faults by name.
 *
 * <p>A failure counts only if the unchanged program passes with the same seed. Time is processor time divided by the
 * number of cores. So the result does not depend on what else the machine does.
 */
@Command(name = "make put-back", mixinStandardHelpOptions = true)
final class PutBack implements Callable<Integer> {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final String ENDLESS_MINUTES = "1000000";
    /** The lines of a failure are this line, the plan of the run, and the message. */
    private static final Pattern FAILED = Pattern.compile("seed \\d+: FAILED, .*");

    private static final Pattern LAST_LINE = Pattern.compile("To repeat it: ringleader simulate --seed (\\d+)");
    private static final int MESSAGE_CHARS_MAX = 200;

    /** The simulator has not noticed these faults so far. Only their tests know them. */
    private static final Set<String> TOO_RARE = Set.of(
            "a-transaction-takes-effect-twice",
            "holds-and-items-end-early-after-a-restart",
            "restarted-node-says-too-soon-that-it-is-caught-up");

    private record Found(double seconds, String seed, String message) {}

    @Option(names = "--only", description = "A regular expression for a part of the names of the faults.")
    private String only = "";

    @Option(names = "--minutes", description = "How long the simulator may search for each fault.")
    private double minutes = 10;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PutBack()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Mutant> faults =
                Mutant.faults().stream().filter(each -> each.isSelectedBy(only)).toList();
        if (faults.isEmpty()) {
            System.err.println("No name in src/lab/mutants/faults.toml matches \"" + only + "\".");
            return 2;
        }
        Optional<Found> withoutFault = only.isEmpty() ? search(ChangedClasses.CLASS_PATH, false) : Optional.empty();
        if (withoutFault.isPresent()) {
            System.err.println("The simulator fails even without a fault: " + withoutFault.get());
            return 1;
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "mutants")), "put-back");
        List<String> unnoticed = new ArrayList<>();
        System.out.println("| fault | seconds | seed | message |\n| --- | --- | --- | --- |");
        for (Mutant fault : faults) {
            Path classes = directory.resolve(fault.name());
            new MutantCompiler(ChangedClasses.CLASS_PATH).compile(fault, classes);
            Optional<Found> found = search(classes + File.pathSeparator + ChangedClasses.CLASS_PATH, true);
            System.out.println("| `" + fault.name() + "` | "
                    + found.map(each -> String.format(
                                    Locale.ROOT, "%.0f | %s | %s |", each.seconds, each.seed, each.message))
                            .orElse("**not noticed** | | |"));
            if (found.isEmpty() && !TOO_RARE.contains(fault.name())) {
                unnoticed.add(fault.name());
            }
        }
        if (!unnoticed.isEmpty()) {
            System.err.println("The simulator does not notice within " + minutes + " minutes: " + unnoticed);
        }
        return unnoticed.isEmpty() ? 0 : 1;
    }

    /**
     * Simulates clusters with these classes until a run fails.
     *
     * @param compares whether to ignore runs that also fail with the classes of this process
     */
    private Optional<Found> search(String classPath, boolean compares) throws IOException, InterruptedException {
        Process process = simulate(classPath, "--minutes", ENDLESS_MINUTES).start();
        try (BufferedReader output = process.inputReader()) {
            List<String> failure = new ArrayList<>();
            double seconds = 0;
            while (seconds < minutes * 60) {
                String line = output.readLine(); // the simulator reports at least every ten seconds
                if (line == null) {
                    throw new IllegalStateException("The simulator ended: " + String.join("\n", failure));
                }
                seconds = secondsOf(process);
                Matcher last = LAST_LINE.matcher(line);
                if (FAILED.matcher(line).matches()) {
                    failure.clear();
                }
                if (!last.matches()) {
                    failure.add(line);
                    continue;
                }
                String seed = last.group(1);
                if (!compares || passesWithoutFault(seed)) {
                    return Optional.of(new Found(seconds, seed, message(failure)));
                }
                System.out.println("The seed " + seed + " also fails without a fault: " + message(failure));
                failure.clear();
            }
            return Optional.empty();
        } finally {
            process.destroyForcibly();
        }
    }

    private static boolean passesWithoutFault(String seed) throws IOException, InterruptedException {
        return simulate(ChangedClasses.CLASS_PATH, "--seed", seed)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    private static ProcessBuilder simulate(String classPath, String option, String value) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String main = "io.ringleader.cli.Main";
        return new ProcessBuilder(
                        java, "-Xmx4g", "-XX:+UseParallelGC", "-cp", classPath, main, "simulate", option, value)
                .redirectErrorStream(true);
    }

    private static double secondsOf(Process process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3 / CORES;
    }

    private static String message(List<String> failure) {
        String message = failure.get(FAILED.matcher(failure.get(0)).matches() ? 2 : failure.size() - 1);
        return message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX))
                .replace("|", "\\|");
    }
}
