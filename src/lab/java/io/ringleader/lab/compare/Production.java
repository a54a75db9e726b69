package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.Latencies;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.LatencySvg.Tails;
import io.ringleader.lab.compare.Table.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Sends the load of each {@link ProductionCache} to the systems in turn, and draws a chart. */
final class Production {
    static final List<Row> ROWS =
            ProductionCache.ALL.stream().map(ProductionCache::row).toList();

    private static final double ANSWERED_SHARE_MIN = 0.95;
    private static final long READ_P99_MAX_NANOS = 10_000_000;
    private static final long WRITE_P99_MAX_NANOS = 25_000_000;

    /** Java compiles the code for all commands during this load. It has no fixed rate, so cold nodes keep up. */
    private static final ProductionCache WARM_UP = ProductionCache.parse(
            "0 30 300 0 1 0.99 get:0.6 set:0.2 add:0.05 gets:0.05 cas:0.03 incr:0.04 delete:0.03");

    private static final Row SERVED = new Row("loads served", Figures.COUNT, true);
    private static final Row READS = new Row("median p99 of reads, ms", "ms", false);
    private static final Row WRITES = new Row("median p99 of writes, ms", "ms", false);
    private static final Row PAUSES = new Row("% of the time in collections (worst turn)", "%", false);

    /**
     * @param build empty for the present build
     * @param results for each cache, the results of all rounds
     */
    private record Setup(
            String arrangement, String build, Candidate system, Map<ProductionCache, List<BenchResult>> results) {
        Setup(String arrangement, String build, Candidate system) {
            this(arrangement, build, system, new HashMap<>());
        }

        String name() {
            return arrangement + build;
        }

        /** Returns the median p99 of each load that has such commands, in rising order. */
        List<Double> tails(Function<BenchResult, Latencies> commands) {
            return results.values().stream()
                    .map(rounds -> p99Millis(rounds, commands))
                    .filter(millis -> !millis.isEmpty())
                    .map(Figures::median)
                    .sorted()
                    .toList();
        }
    }

    private final List<ProductionCache> caches;
    private final List<Setup> setups = new ArrayList<>();
    private final Figures figures = new Figures();
    private final Turns turns;

    /** @param isWanted chooses systems by their names */
    Production(List<ProductionCache> caches, List<String> oldPrograms, Predicate<String> isWanted, Turns turns) {
        this.caches = caches;
        this.turns = turns;
        setups.add(new Setup("memcached", "", new Memcached(1500)));
        setups.add(new Setup("durable Valkey", "", Redis.singleValkey()));
        add("one node", new Ringleader(1), oldPrograms);
        add("3 nodes, local", Ringleader.withReadLeases(3), oldPrograms);
        add("3 nodes, index", new Ringleader(3), oldPrograms);
        add("1 partition", Ringleader.withOnePartition(3), oldPrograms);
        List<String> names = setups.stream().map(Setup::name).toList();
        setups.removeIf(setup -> !isWanted.test(setup.name()) || !setup.system.isInstalled());
        if (setups.isEmpty()) {
            Rounds.say("No system is left for the production loads. --only chooses among: " + String.join("; ", names));
        }
    }

    private void add(String arrangement, Ringleader cluster, List<String> oldPrograms) {
        setups.add(new Setup(arrangement, "", cluster));
        for (int i = 0; i < oldPrograms.size(); i++) {
            String build = "old " + (i + 1);
            setups.add(new Setup(arrangement, ", " + build, cluster.of(build, oldPrograms.get(i))));
        }
    }

    private List<Candidate> systems() {
        return setups.stream().map(Setup::system).toList();
    }

    void run(int rounds, double seconds) throws IOException, InterruptedException {
        try {
            for (Candidate system : systems()) {
                turns.start(system);
                warmUp(system);
            }
            for (ProductionCache cache : caches) {
                for (int round = 1; round <= rounds; round++) {
                    for (Setup setup : Turns.order(setups, round)) {
                        measure(setup, cache, round, seconds);
                    }
                }
            }
        } catch (BenchException e) {
            throw new IOException("The production loads could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems());
        }
        for (int round = 1; round <= rounds; round++) {
            for (Setup setup : setups) {
                summarize(setup, round);
            }
        }
        turns.report("production.md", table());
    }

    private void warmUp(Candidate system) throws IOException, InterruptedException, BenchException {
        WARM_UP.run(system, 1, 0);
        turns.warmUp(system, caches, cache -> {
            WARM_UP.run(system, Turns.WARM_LOAD_SECONDS, cache.number());
            cache.storeAllKeys(system);
            cache.run(system, 0.1, 0);
        });
    }

    private void measure(Setup setup, ProductionCache cache, int round, double seconds)
            throws IOException, InterruptedException, BenchException {
        turns.giveTo(setup.system);
        if (round == 1 || cache.expiresWithinATurn()) {
            cache.storeAllKeys(setup.system);
        }
        BenchResult result = turns.measure(setup.system, () -> cache.run(setup.system, seconds, round));
        setup.results.computeIfAbsent(cache, _ -> new ArrayList<>()).add(result);
        Rounds.say(setup.name() + ", cache " + cache.number() + ": " + describe(result));
    }

    private void summarize(Setup setup, int round) {
        List<BenchResult> results = setup.results.values().stream()
                .map(rounds -> rounds.get(round - 1))
                .toList();
        figures.add(SERVED, setup.name(), round, (double)
                results.stream().filter(Production::isServed).count());
        Map.of(READS, p99Millis(results, BenchResult::gets), WRITES, p99Millis(results, BenchResult::sets))
                .forEach((row, millis) -> {
                    if (!millis.isEmpty()) {
                        figures.add(row, setup.name(), round, Figures.median(millis));
                    }
                });
    }

    private String table() {
        List<Column> columns = new ArrayList<>(List.of(new Column("loads: " + caches.size(), false, Row::title)));
        for (Setup setup : setups) {
            columns.add(new Column(
                    setup.name(),
                    true,
                    row -> row.equals(PAUSES)
                            ? turns.conditions.pauses(setup.system)
                            : figures.cell(row, setup.name())));
            if (!setup.build.isEmpty()) {
                columns.add(new Column(
                        "new is times better", true, row -> figures.better(row, setup.arrangement, setup.name())));
            }
        }
        return Table.render(List.of(SERVED, READS, WRITES, PAUSES), columns);
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return table() + Summary.origin(systems(), command) + turns.remarks();
    }

    void draw(Path chart) throws IOException {
        List<Tails> all = setups.stream()
                .map(setup -> new Tails(
                        setup.arrangement,
                        !setup.build.isEmpty(),
                        setup.tails(BenchResult::gets),
                        setup.tails(BenchResult::sets)))
                .toList();
        String method = "Generated from statistics of Twitter's caches (Yang et al., CC BY 4.0). All on one machine: "
                + ManualPage.machine() + ".";
        Rounds.say("Written: " + Files.writeString(chart, LatencySvg.renderTails(all, method)));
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

    /** Returns the p99 of each result that has such commands. */
    private static List<Double> p99Millis(List<BenchResult> results, Function<BenchResult, Latencies> commands) {
        return results.stream()
                .map(commands)
                .filter(latencies -> latencies.count() > 0)
                .map(latencies -> latencies.p99Nanos() / 1e6)
                .toList();
    }
}
