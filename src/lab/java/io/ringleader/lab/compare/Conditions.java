package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Table.Column;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Records what has disturbed the turns of each system: the host, and Java's compilers and collections. */
final class Conditions {
    /** Makes Java log its pauses, without waiting for the disk. */
    static final String JAVA_OPTIONS = "-Xlog:async -Xlog:gc";

    private static final Row STEAL = new Row("steal time", "% of the time", false);
    private static final Row COMPILERS = new Row("Java's compilers", "% of the system's processor time", false);
    private static final Row PAUSES = new Row("collections stop a process", "% of the time", false);
    private static final Pattern PAUSE = Pattern.compile("GC\\(\\d+\\) Pause .* (\\d+)[.,](\\d+)ms");

    /** The ticks of all processors, and how many of them the host has given to other machines. */
    record Ticks(long all, long stolen) {
        private static final int STEAL_AT = 7;

        /** @param stat the text of {@code /proc/stat}. The times of guests after the steal time are also part of the user time */
        static Ticks parse(String stat) {
            long[] ticks = Stream.of(stat.split("\\s+", STEAL_AT + 3))
                    .skip(1)
                    .limit(STEAL_AT + 1)
                    .mapToLong(Long::parseLong)
                    .toArray();
            return new Ticks(LongStream.of(ticks).sum(), ticks[STEAL_AT]);
        }

        static Ticks now() throws IOException {
            return parse(Files.readString(Path.of("/proc/stat")));
        }

        double stealPercentSince(Ticks before) {
            return 100.0 * (stolen - before.stolen) / Math.max(1, all - before.all);
        }
    }

    private final Map<String, Map<Row, DoubleSummaryStatistics>> bySystem = new LinkedHashMap<>();

    /** Runs a load, and returns its result. */
    <T> T during(Candidate system, Turns.Work<T> load) throws IOException, InterruptedException, BenchException {
        Map<Path, Long> logBytes = new HashMap<>();
        for (Path log : system.javaLogs()) {
            logBytes.put(log, Files.size(log));
        }
        List<Long> pids = system.pids();
        ThreadTimes threads = new ThreadTimes(pids);
        threads.counting();
        Ticks before = Ticks.now();
        long begunNanos = System.nanoTime();
        T result = load.run();
        double millis = (System.nanoTime() - begunNanos) / 1e6;
        add(system, STEAL, Ticks.now().stealPercentSince(before));
        if (system.runsJava()) {
            threads.counted();
            if (system.pids().equals(pids)) { // a restart during the load takes the times of a process with it
                add(system, COMPILERS, threads.compilerPercent());
            }
        }
        for (Map.Entry<Path, Long> log : logBytes.entrySet()) {
            try (InputStream in = Files.newInputStream(log.getKey())) {
                in.skipNBytes(log.getValue());
                add(system, PAUSES, 100 * pauseMillis(new String(in.readAllBytes(), StandardCharsets.UTF_8)) / millis);
            }
        }
        return result;
    }

    static double pauseMillis(String log) {
        return PAUSE.matcher(log)
                .results()
                .mapToDouble(pause -> Double.parseDouble(pause.group(1) + "." + pause.group(2)))
                .sum();
    }

    private void add(Candidate system, Row row, double percent) {
        bySystem.computeIfAbsent(system.name, name -> new HashMap<>())
                .computeIfAbsent(row, _ -> new DoubleSummaryStatistics())
                .accept(percent);
    }

    String table() {
        List<Column> columns = new ArrayList<>();
        columns.add(new Column("mean of all turns (highest)", false, row -> row.title() + ", " + row.unit()));
        bySystem.forEach((system, rows) -> columns.add(new Column(system, true, row -> cell(rows.get(row)))));
        return Table.render(List.of(STEAL, COMPILERS, PAUSES), columns);
    }

    /** Returns the mean and the highest share of the time in which collections have stopped a process. */
    String pauses(Candidate system) {
        return cell(bySystem.get(system.name).get(PAUSES));
    }

    private static String cell(DoubleSummaryStatistics percents) {
        return percents == null
                ? Figures.NONE
                : Figures.number(percents.getAverage()) + " (" + Figures.number(percents.getMax()) + ")";
    }

    /** Returns a line about the turns of all systems. */
    String steal() {
        DoubleSummaryStatistics all = new DoubleSummaryStatistics();
        bySystem.values().forEach(rows -> all.combine(rows.get(STEAL)));
        return bySystem.isEmpty()
                ? ""
                : "The steal time was %s %% on average, and %s %% in the worst turn.\n"
                        .formatted(Figures.number(all.getAverage()), Figures.number(all.getMax()));
    }
}
