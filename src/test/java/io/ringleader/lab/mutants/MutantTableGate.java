package io.ringleader.lab.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Starts {@link TableRun} until the table is complete. It runs only on request: {@code make mutants TABLE=1}. */
class MutantTableGate {
    private static final File OUTPUT = new File("target/mutants.log");

    @Test
    void theTableIsWritten() throws IOException, InterruptedException {
        ProcessBuilder run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-Xmx2g",
                        // Each mutant has new classes, and runs too briefly for the optimising compiler.
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ChangedClasses.CLASS_PATH,
                        TableRun.class.getName(),
                        System.getProperty("ringleader.mutants.only", ""),
                        System.getProperty("ringleader.mutants.seconds", "0.5"))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.to(OUTPUT));
        System.out.println("Writing " + MutantTable.FILE + ". The output of the tests goes to " + OUTPUT + ".");
        int exit;
        do {
            exit = run.start().waitFor();
        } while (exit == TableRun.AGAIN);
        assertThat(exit).as("the exit code; see %s", OUTPUT).isZero();
    }
}
