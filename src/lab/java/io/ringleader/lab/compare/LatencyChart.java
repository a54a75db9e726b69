package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchOptions.Protocol;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.Latencies;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.LatencySvg.Curves;
import io.ringleader.lab.compare.LatencySvg.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code make bench-chart}: offers each system more and more requests per second, until it cannot keep up, and draws the
 * latencies. Latency counts from when a request was due, so a system that stands still cannot hide it.
 */
@Command(name = "bench-chart", mixinStandardHelpOptions = true)
final class LatencyChart implements Callable<Integer> {
    private static final int[] RATES = {1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 50_000, 70_000, 100_000};
    /**
     * The clients send no pipelines. At a fixed rate, a client of Valkey sends {@code WAIT} after each write, which blocks
     * its connection. So pipelines would help only the other systems.
     */
    private static final int CONNECTIONS = 200;
    /** A system keeps up if it answers this share of the rate. Requests are due at random, so their number varies. */
    private static final double KEEPS_UP = 0.9;

    private static final int STORING_CONNECTIONS = 16;
    private static final int STORING_PIPELINE = 64;

    @Option(names = "--seconds", defaultValue = "2", description = "Of each point (${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--out", defaultValue = "docs/images/latency.svg", description = "The chart (${DEFAULT-VALUE}).")
    private Path out;

    @Option(names = "--work", defaultValue = "target/bench", description = "For data, on the disk to be measured.")
    private Path work;

    /** @param args see {@code --help} */
    public static void main(String[] args) {
        System.exit(new CommandLine(new LatencyChart()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, BenchException {
        if (seconds <= 0) {
            System.err.println("--seconds is " + seconds + ", but must be more than 0.");
            return CommandLine.ExitCode.USAGE;
        }
        Turns turns = new Turns(work, Turns.WARM_UP_LIMIT_SECONDS);
        List<Curves> all = new ArrayList<>();
        Redis waiting = Redis.valkey(true).version() == null ? new Redis(true) : Redis.valkey(true);
        for (Candidate system : List.of(new Ringleader(3), waiting, new Etcd(), new Memcached(1024))) {
            if (system.version() == null) {
                System.out.println(system.name + " is not installed and was left out.");
            } else {
                all.add(measure(system, turns));
            }
        }
        String method = "make bench-chart: " + CONNECTIONS + " connections without pipelines, values of "
                + Load.VALUE_BYTES + " bytes. All on one machine: " + ManualPage.machine() + ".";
        Files.writeString(out, LatencySvg.render(all, method));
        System.out.println(turns.conditions.table() + turns.conditions.steal() + turns.remarks() + "Written: " + out);
        return CommandLine.ExitCode.OK;
    }

    private Curves measure(Candidate system, Turns turns) throws IOException, InterruptedException, BenchException {
        try {
            turns.start(system);
            run(load(system, 1)
                    .connections(STORING_CONNECTIONS, STORING_PIPELINE)
                    .preload(true)
                    .seconds(0, 0.1)
                    .build());
            turns.warmUp(
                    system,
                    List.of(0, 1),
                    getRatio -> run(load(system, getRatio).build()));
            return new Curves(system.name, curve(turns, system, false), curve(turns, system, true));
        } finally {
            turns.stop(List.of(system));
        }
    }

    private List<Point> curve(Turns turns, Candidate system, boolean gets)
            throws IOException, InterruptedException, BenchException {
        List<Point> points = new ArrayList<>();
        for (int rate : RATES) {
            BenchResult result = turns.measure(
                    system,
                    () -> run(load(system, gets ? 1 : 0)
                            .ratePerSecond(rate)
                            .seconds(seconds / 4, seconds)
                            .build()));
            Latencies latencies = gets ? result.gets() : result.sets();
            Point point = new Point(rate, latencies.p50Nanos() / 1e6, latencies.p99Nanos() / 1e6);

            System.out.printf(
                    Locale.ROOT,
                    "%s, %,d %s per second: %,.0f succeed, median %.2f ms, p99 %.2f ms%n",
                    system.name,
                    rate,
                    gets ? "gets" : "sets",
                    result.perSecond(),
                    point.medianMillis(),
                    point.p99Millis());
            if (result.perSecond() < KEEPS_UP * rate) {
                break;
            }
            points.add(point);
        }
        return points;
    }

    private static BenchOptions.Builder load(Candidate system, double getRatio) {
        // gets, and the preload before them, need not wait for a replica
        Protocol protocol = getRatio == 1 && system.protocol == Protocol.REDIS_WAIT ? Protocol.REDIS : system.protocol;
        return new BenchOptions.Builder(protocol, system.servers)
                .connections(CONNECTIONS, 1)
                .keys(Load.KEYS)
                .valueBytes(Load.VALUE_BYTES, Load.VALUE_BYTES)
                .getRatio(getRatio);
    }

    private static BenchResult run(BenchOptions options) throws InterruptedException, BenchException {
        return new LoadGenerator(options, new LoadGenerator.Observer() {}).run();
    }
}
