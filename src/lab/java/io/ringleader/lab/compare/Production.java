package io.ringleader.lab.compare;

import io.ringleader.bench.BenchException;
import io.ringleader.bench.BenchResult;
import io.ringleader.bench.Latencies;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.LatencySvg.Tails;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Sends the load of each {@link ProductionCache} once to each system, and draws a chart. */
final class Production {
    static final List<Row> ROWS =
            ProductionCache.ALL.stream().map(ProductionCache::row).toList();

    private static final double ANSWERED_SHARE_MIN = 0.95;
    private static final long READ_P99_MAX_NANOS = 10_000_000;
    private static final long WRITE_P99_MAX_NANOS = 25_000_000;

    /** Java compiles the code for all commands during this load. It is repeated, so that clients also come and go. */
    private static final ProductionCache WARM_UP = ProductionCache.parse(
            "0 30 300 12000 1 0.99 get:0.6 set:0.2 add:0.05 gets:0.05 cas:0.03 incr:0.04 delete:0.03");

    private static final int WARM_UPS_OF_GENERATOR = 4;
    private static final int WARM_UPS_PER_NODE = 4;
    private static final int WARM_UP_SECONDS = 4;

    /** @param build empty for the present build */
    private record Setup(String arrangement, String build, Candidate system, List<BenchResult> results) {
        Setup(String arrangement, String build, Candidate system) {
            this(arrangement, build, system, new ArrayList<>());
        }

        String name() {
            return arrangement + build;
        }
    }

    private final List<ProductionCache> caches;
    private final List<Setup> setups = new ArrayList<>();
    private final double seconds;

    /** @param isWanted chooses systems by their names */
    Production(List<Row> rows, List<String> oldPrograms, Predicate<String> isWanted, double seconds) {
        this.seconds = seconds;
        caches = ProductionCache.ALL.stream()
                .filter(cache -> rows.contains(cache.row()))
                .toList();
        setups.add(new Setup("memcached", "", new Memcached(1500)));
        add("one node", new Ringleader(1), oldPrograms);
        for (String reads : List.of("local", "index")) {
            add("3 nodes, " + reads, new Ringleader(3, Map.of("cluster.reads", '"' + reads + '"')), oldPrograms);
        }
        setups.removeIf(setup -> !isWanted.test(setup.name()) || setup.system.version() == null);
    }

    private void add(String arrangement, Ringleader cluster, List<String> oldPrograms) {
        setups.add(new Setup(arrangement, "", cluster));
        for (int i = 0; i < oldPrograms.size(); i++) {
            setups.add(new Setup(arrangement, ", old " + (i + 1), cluster.of("old", oldPrograms.get(i), i + 1)));
        }
    }

    void run(Path work) throws IOException, InterruptedException {
        List<Tails> all = new ArrayList<>();
        StringBuilder table = new StringBuilder(
                "| | loads served | median p99 of reads, ms | of writes |\n| --- | ---: | ---: | ---: |\n");
        for (String arrangement :
                setups.stream().map(Setup::arrangement).distinct().toList()) {
            measure(
                    setups.stream()
                            .filter(setup -> setup.arrangement.equals(arrangement))
                            .toList(),
                    work);
        }
        for (Setup setup : setups) {
            List<BenchResult> results = setup.results;
            List<Double> reads = p99Millis(results, BenchResult::gets);
            List<Double> writes = p99Millis(results, BenchResult::sets);
            all.add(new Tails(setup.arrangement, !setup.build.isEmpty(), reads, writes));
            long served = results.stream().filter(Production::isServed).count();
            table.append("| %s | %s | %s | %s |\n".formatted(setup.name(), served, median(reads), median(writes)));
        }
        String method = "Generated from statistics of Twitter's caches (Yang et al., CC BY 4.0). All on one machine: "
                + ManualPage.machine() + ".";
        Path chart = Files.createDirectories(work).resolve("production.svg");
        Files.writeString(chart, LatencySvg.renderTails(all, method));
        Rounds.say("\n" + table + "Written: " + chart);
    }

    /** The builds of one arrangement get each load in turn, because the speed of a machine changes within minutes. */
    private void measure(List<Setup> builds, Path work) throws IOException, InterruptedException {
        List<Setup> turn = new ArrayList<>(builds);
        try {
            for (int i = 0; i < builds.size(); i++) {
                start(builds.get(i).system, work.resolve("production" + i));
            }
            for (ProductionCache cache : caches) {
                for (Setup setup : turn) {
                    BenchResult result = cache.run(setup.system.servers, seconds, true);
                    setup.results.add(result);
                    Rounds.say(setup.name() + ", cache " + cache.number() + ": " + describe(result));
                }
                Collections.reverse(turn);
            }
        } catch (BenchException e) {
            throw new IOException(builds.get(0).arrangement + " could not be measured: " + e.getMessage(), e);
        } finally {
            for (Setup setup : builds) {
                setup.system.stop();
            }
        }
    }

    private static void start(Candidate system, Path directory)
            throws IOException, InterruptedException, BenchException {
        system.start(Candidate.emptied(directory).toAbsolutePath());
        int nodes = system instanceof Ringleader ? system.servers.size() : 0;
        for (int i = 0; i < WARM_UPS_OF_GENERATOR + WARM_UPS_PER_NODE * nodes; i++) {
            WARM_UP.run(system.servers, WARM_UP_SECONDS, i > 1); // a preload can overload cold nodes
        }
    }

    private static String describe(BenchResult result) {
        return String.format(
                Locale.ROOT,
                "%,.0f per second, p99 of reads %.2f ms, of writes %.2f, longest %.0f%s",
                result.perSecond(),
                result.gets().p99Nanos() / 1e6,
                result.sets().p99Nanos() / 1e6,
                Math.max(result.gets().maxNanos(), result.sets().maxNanos()) / 1e6,
                isServed(result) ? "" : ". Not served. " + String.join(" ", result.texts()));
    }

    private static boolean isServed(BenchResult result) {
        return result.errors() == 0
                && result.perSecond() >= ANSWERED_SHARE_MIN * result.options().ratePerSecond()
                && result.gets().p99Nanos() < READ_P99_MAX_NANOS
                && result.sets().p99Nanos() < WRITE_P99_MAX_NANOS;
    }

    /** Returns the p99 of each load that has such commands, in rising order. */
    private static List<Double> p99Millis(List<BenchResult> results, Function<BenchResult, Latencies> commands) {
        return results.stream()
                .map(commands)
                .filter(latencies -> latencies.count() > 0)
                .map(latencies -> latencies.p99Nanos() / 1e6)
                .sorted()
                .toList();
    }

    private static String median(List<Double> sorted) {
        return sorted.isEmpty() ? Figures.NONE : Figures.number(sorted.get(sorted.size() / 2));
    }
}
