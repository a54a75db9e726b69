package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Fills three nodes nearly to their limit. Then it measures how much slower sets are than with a tenth of the items,
 * and how long clients wait while one node is away for a minute and then catches up. Part of {@code make bench-memory}.
 */
@Command(name = "full-nodes", mixinStandardHelpOptions = true)
final class FullNodes implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int VALUE_BYTES = 100;
    private static final int CONNECTIONS = 50;
    private static final int PIPELINE = 16;
    /** Commands per second while the items are overwritten. */
    private static final int RATE = 10_000;

    private static final int AWAY_SECONDS = 60;

    @Option(names = "--items", defaultValue = "10000000", description = "How many (${DEFAULT-VALUE}).")
    private long items;

    @Option(names = "--heap", defaultValue = "3072", description = "Of each node, in MiB (${DEFAULT-VALUE}).")
    private int heapMiB;

    @Option(names = "--speed-seconds", defaultValue = "50", description = "Of each speed, after as long a warm-up.")
    private double speedSeconds;

    @Option(names = "--seconds", defaultValue = "600", description = "Of overwriting (${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--work", defaultValue = "target/bench", description = "For data.")
    private Path work;

    /** @param args see {@code --help} */
    public static void main(String[] args) {
        System.exit(new CommandLine(new FullNodes()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Ringleader cluster = Ringleader.withHeap(NODES, heapMiB);
        Path directory = Candidate.emptied(work.resolve("data")).toAbsolutePath();
        try {
            cluster.start(directory);
            double few = setsPerSecond(cluster, items / 10);
            double many = setsPerSecond(cluster, items);
            say(
                    "%,.0f sets per second with %,d items, %,.0f with %,d (%.2f)",
                    few, items / 10, many, items, many / few);
            overwrite(cluster, directory);
            cluster.requireRunning();
        } finally {
            cluster.stop();
        }
        return 0;
    }

    private static BenchOptions.Builder load(Candidate cluster, long keys) {
        return new BenchOptions.Builder(cluster.protocol, cluster.servers)
                .keys(keys)
                .valueBytes(VALUE_BYTES, VALUE_BYTES);
    }

    private double setsPerSecond(Candidate cluster, long keys) throws BenchException, InterruptedException {
        BenchOptions sets = load(cluster, keys)
                .connections(CONNECTIONS, PIPELINE)
                .getRatio(0)
                .preload(true)
                .seconds(speedSeconds, speedSeconds)
                .build();
        return new LoadGenerator(sets, new LoadGenerator.Observer() {}).run().perSecond();
    }

    /** Clients change items at a fixed rate. After a third of the time, the last node is killed for a minute. */
    private void overwrite(Ringleader cluster, Path directory) throws BenchException, InterruptedException {
        cluster.servers.remove(NODES - 1); // clients of the killed node would lose their connections
        BenchOptions changes = load(cluster, items)
                .connections(CONNECTIONS, PIPELINE)
                .getRatio(0.2)
                .ratePerSecond(RATE)
                .seconds(5, seconds)
                .build();
        BenchResult result = new LoadGenerator(changes, new LoadGenerator.Observer() {
                    private boolean wasKilled;
                    private boolean isBack;

                    @Override
                    public void second(LoadGenerator.Progress progress) {
                        if (!progress.phase().equals("run")) {
                            return;
                        }
                        try {
                            if (!wasKilled && progress.second() >= seconds / 3) {
                                wasKilled = true;
                                cluster.killLast();
                            } else if (!isBack && progress.second() >= seconds / 3 + AWAY_SECONDS) {
                                isBack = true;
                                cluster.launchNode(directory, NODES);
                            }
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        } catch (InterruptedException _) {
                            Thread.currentThread().interrupt();
                        }
                    }
                })
                .run();
        say(
                "%,d items, %,d commands per second for %d s, one node away for %d s: %d errors, longest wait %.2f s",
                items,
                RATE,
                seconds,
                AWAY_SECONDS,
                result.errors(),
                Math.max(result.gets().maxNanos(), result.sets().maxNanos()) / 1e9);
        result.texts().forEach(System.out::println);
    }

    private static void say(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }
}
