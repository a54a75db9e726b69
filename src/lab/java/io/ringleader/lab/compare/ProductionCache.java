package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.CommandMix;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** A line of {@code twitter-2020.tsv}: the statistics of one server of a cache, from which a load is generated. */
record ProductionCache(int number, int valueBytes, int perSecond, CommandMix mix) {
    static final List<ProductionCache> ALL = read();

    /** Times to live up to this length become one second, so that items expire within a run. */
    private static final int SHORT_TTL_SECONDS = 300;
    /** A server would take a longer time to live for a Unix time. */
    private static final int TTL_MAX_SECONDS = 30 * 86_400;

    private static final int CONNECTIONS = 150;
    private static final int STORING_CONNECTIONS = 30;
    private static final int KEYS_MAX = 20_000;
    private static final int DATA_MAX_BYTES = 30_000_000;
    private static final int SAMPLE_STEP = 6;

    private static List<ProductionCache> read() {
        try (InputStream in = ProductionCache.class.getResourceAsStream("twitter-2020.tsv")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> Character.isDigit(line.charAt(0)))
                    .map(ProductionCache::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ProductionCache parse(String line) {
        List<String> cells = List.of(line.split("\\s"));
        List<String> reads = new ArrayList<>();
        List<String> writes = new ArrayList<>();
        for (String operation : cells.subList(6, cells.size())) {
            String[] verbAndShare = operation.split(":");
            int percent = Math.round(100 * Float.parseFloat(verbAndShare[1]));
            (operation.startsWith("get") ? reads : writes).addAll(Collections.nCopies(percent, verbAndShare[0]));
        }
        int ttlSeconds = Integer.parseInt(cells.get(4));
        CommandMix mix = new CommandMix(
                cells.get(0) + ":",
                Integer.parseInt(cells.get(1)),
                ttlSeconds <= SHORT_TTL_SECONDS ? 1 : Math.min(ttlSeconds, TTL_MAX_SECONDS),
                cells.get(5).equals("NA") ? 0 : Double.parseDouble(cells.get(5)),
                reads,
                writes);
        return new ProductionCache(
                Integer.parseInt(cells.get(0)), Integer.parseInt(cells.get(2)), Integer.parseInt(cells.get(3)), mix);
    }

    Row row() {
        return new Row("production, cache " + number, "ms", false);
    }

    /** Returns every sixth cache in the order of their rates. */
    static List<ProductionCache> sample() {
        List<ProductionCache> byRate = ALL.stream()
                .sorted(Comparator.comparingInt(ProductionCache::perSecond))
                .toList();
        return ALL.stream()
                .filter(cache -> byRate.indexOf(cache) % SAMPLE_STEP == SAMPLE_STEP / 2)
                .toList();
    }

    boolean expiresWithinATurn() {
        return mix.ttlSeconds() == 1;
    }

    void storeAllKeys(Candidate system) throws BenchException, InterruptedException {
        run(options(system).connections(STORING_CONNECTIONS, 1).preload(true).seconds(0, 0.001));
    }

    /** All systems get the same commands in the same round. */
    BenchResult run(Candidate system, double seconds, int round) throws BenchException, InterruptedException {
        return run(options(system).seconds(Turns.LEAD_IN_SECONDS, seconds).seed((long) round * CONNECTIONS));
    }

    private BenchResult run(BenchOptions.Builder options) throws BenchException, InterruptedException {
        return new LoadGenerator(options.build(), mix, new LoadGenerator.Observer() {}).run();
    }

    private BenchOptions.Builder options(Candidate system) {
        return new BenchOptions.Builder(system.protocol, system.servers)
                .connections(CONNECTIONS, 1)
                .keys(Math.min(KEYS_MAX, DATA_MAX_BYTES / valueBytes))
                .valueBytes(valueBytes, valueBytes)
                .getRatio(mix.getRatio())
                .ratePerSecond(perSecond);
    }
}
