package io.ringleader.lab.mutants;

import io.ringleader.cli.common.LogSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A process that runs the tests of {@link Harness} and of the {@link MutantTable} on the classes of its class path. It prints a line with the first
 * failure, or that there is none.
 */
final class Trial {
    static final String CAUGHT = "CAUGHT";
    static final String SURVIVED = "SURVIVED";

    private Trial() {}

    /** @param args the name of the mutant; without it, all random tests run */
    public static void main(String[] args) throws IOException {
        System.setProperty(LogSettings.LEVEL, "off");
        Optional<Mutant> mutant = args.length == 0 ? Optional.empty() : Optional.of(Mutant.named(args[0]));
        // The random tests take minutes if they notice nothing, so the named tests run first.
        if (mutant.isPresent()) {
            List<String> named = new ArrayList<>(mutant.get().tests());
            named.addAll(new MutantTable(MutantTable.FILE).noticing(args[0]));
            for (String test : named) {
                NamedTests.find(Trial.class.getClassLoader(), test)
                        .ifPresent(method -> exitIfCaught(test, 1, seed -> NamedTests.run(method)));
            }
        }
        for (Harness harness : Harness.values()) {
            if (mutant.isEmpty() || harness.runs(mutant.get().packageName())) {
                exitIfCaught(harness.toString(), harness.seeds(), harness::run);
            }
        }
        System.out.println(SURVIVED);
        System.exit(0);
    }

    private static void exitIfCaught(String name, int seeds, LongConsumer test) {
        long begunNanos = System.nanoTime();
        for (int seed = 1; seed <= seeds; seed++) {
            try {
                test.accept(seed);
            } catch (LinkageError missing) {
                throw missing;
            } catch (Throwable failure) {
                double seconds = (System.nanoTime() - begunNanos) / 1e9;
                System.out.printf("%s\t%s\t%d\t%.1f\t%s%n", CAUGHT, name, seed, seconds, reason(failure));
                System.exit(0);
            }
        }
    }

    /** The first sentence of the innermost message, which says what failed. */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return message.replaceAll("\\s+", " ");
    }
}
