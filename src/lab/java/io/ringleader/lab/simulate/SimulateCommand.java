package io.ringleader.lab.simulate;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.LogSettings;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.lab.sim.Outcome;
import io.ringleader.lab.sim.Simulation;
import io.ringleader.lab.trace.HtmlTrace;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.lab.trace.TraceRecorder;
import io.ringleader.lab.trace.TraceRing;
import io.ringleader.lab.trace.TraceWriter;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/**
 * {@code ringleader simulate}: simulates whole clusters. Runs a given number of simulations one after the other, or
 * runs simulations on all cores for a given time.
 */
@Command(
        name = "simulate",
        description =
                "Simulates a whole cluster with random faults. The same seed always does the same. With --minutes, runs"
                        + " random seeds on all cores and goes on when one fails. Only --minutes tolerates a few slow seeds.",
        mixinStandardHelpOptions = true)
public final class SimulateCommand extends Subcommand {
    private static final long TRACE_BYTES = 64L << 20;

    @Option(names = "--seed", paramLabel = "N", description = "The first seed; without it, a random one.")
    private Long seed;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "1",
            description = "Run this many seeds, one after the other. Default: ${DEFAULT-VALUE}.")
    private long count;

    @Option(names = "--minutes", paramLabel = "M", description = "Run seeds, counted up from the first, for that long.")
    private Double minutes;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of threads with --minutes. Default: one per core.")
    private Integer threads;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Write the requests and answers of the last run's clients to this file, as EDN.")
    private Path history;

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "Write all events to this file, one per line (src/lab/checks.md).")
    private Path traceFile;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Write all events to this file, as a page for a browser (docs/verification.md).")
    private Path htmlFile;

    @Option(
            names = "--trace-bytes",
            paramLabel = "N",
            defaultValue = "" + TRACE_BYTES,
            description = "Memory for the latest events, in bytes. Default: ${DEFAULT-VALUE}.")
    private long traceBytes;

    /** For {@link java.util.ServiceLoader}. */
    public SimulateCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        boolean traced = traceFile != null || htmlFile != null;
        if (traced && (count != 1 || minutes != null)) {
            throw wrongArguments("--trace and --html show one run: they go with neither --count nor --minutes.");
        }
        if (traceBytes <= 0) {
            throw wrongArguments("--trace-bytes must be positive and is " + traceBytes + ".");
        }
        if (System.getenv(LogSettings.LEVEL) == null) {
            // Log nothing unless the user has set a level: the simulated nodes crash all the time, and would log a lot.
            System.setProperty(LogSettings.LEVEL, "off");
        }
        long first = seed != null ? seed : new Random().nextLong() >>> 25;
        boolean passed = minutes == null ? runCount(first) : runMinutes(first);
        return passed ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private boolean runCount(long first) {
        long failed = 0;
        for (long next = first; next < first + count; next++) {
            Outcome outcome =
                    traceFile == null && htmlFile == null ? Simulation.run(next, TraceRecorder.OFF) : runTraced(next);
            out().println(outcome);
            if (count == 1) {
                out().println(outcome.plan());
                out().print(outcome.coverage());
                out().flush();
            }
            if (history != null) {
                write(history, to -> to.append(outcome.historyAsEdn()));
            }
            failed += outcome.passed() ? 0 : 1;
        }
        return failed == 0;
    }

    private Outcome runTraced(long next) {
        TraceRing ring = new TraceRing(traceBytes);
        Outcome outcome = Simulation.run(next, ring);
        List<TraceEvent> events = outcome.withClients(ring.events());
        if (traceFile != null) {
            write(traceFile, to -> TraceWriter.write(events, to));
        }
        if (htmlFile != null) {
            write(htmlFile, to -> HtmlTrace.write(events, "Ringleader, seed " + next, to));
        }
        return outcome;
    }

    private interface Content {
        void writeTo(Appendable to) throws IOException;
    }

    private void write(Path file, Content content) {
        try (Writer to = Files.newBufferedWriter(file)) {
            content.writeTo(to);
        } catch (IOException e) {
            throw new CommandFailedException("The run cannot be written to " + file + ": " + Reason.of(e));
        }
        out().println("Written: " + file);
    }

    private boolean runMinutes(long first) throws InterruptedException {
        int workers = threads != null ? threads : Runtime.getRuntime().availableProcessors();
        return new Soak(first, workers, out()).run((long) (minutes * 60_000));
    }
}
