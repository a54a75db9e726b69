package io.ringleader.lab.bench;

import com.google.gson.GsonBuilder;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The result of a measurement.
 *
 * @param kinds number of operations with each outcome, without the warm-up. Every outcome has an entry, even if the
 *     number is 0
 * @param texts some of the error messages
 * @param generatorCpuSeconds processor time of the generator's threads, including the warm-up
 */
public record BenchResult(
        BenchOptions options,
        Latencies gets,
        Latencies sets,
        Map<AnswerKind, Long> kinds,
        List<String> texts,
        double generatorCpuSeconds) {

    /** Successful gets and sets per second. */
    public double perSecond() {
        return gets.perSecond() + sets.perSecond();
    }

    /** Number of operations that failed. */
    public long errors() {
        return kinds.entrySet().stream()
                .filter(entry -> entry.getKey().isError())
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /**
     * Returns the result as text for people.
     *
     * @param cpuSecondsPerMillion processor time of the servers for a million operations; NaN if it was not measured
     */
    public String asText(double cpuSecondsPerMillion) {
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT,
                "%-5s %12s %12s %10s %10s %10s %10s %10s%n",
                "",
                "count",
                "per second",
                "p50 us",
                "p90 us",
                "p99 us",
                "p99.9 us",
                "max us"));
        row(text, "get", gets);
        row(text, "set", sets);
        StringJoiner ends = new StringJoiner(", ");
        kinds.forEach((kind, count) -> {
            if (count > 0) {
                ends.add(name(kind) + " " + count);
            }
        });
        text.append(ends).append(System.lineSeparator());
        texts.forEach(line -> text.append("  ").append(line).append(System.lineSeparator()));
        text.append(String.format(Locale.ROOT, "processor time of the generator: %.2f s", generatorCpuSeconds));
        if (!Double.isNaN(cpuSecondsPerMillion)) {
            text.append(String.format(
                    Locale.ROOT, "; of the servers: %.2f s per million operations", cpuSecondsPerMillion));
        }
        return text.append(System.lineSeparator()).toString();
    }

    private static void row(StringBuilder text, String name, Latencies of) {
        if (of.count() > 0) {
            text.append(String.format(
                    Locale.ROOT,
                    "%-5s %12d %12.0f %10.0f %10.0f %10.0f %10.0f %10.0f%n",
                    name,
                    of.count(),
                    of.perSecond(),
                    of.p50Nanos() / 1e3,
                    of.p90Nanos() / 1e3,
                    of.p99Nanos() / 1e3,
                    of.p999Nanos() / 1e3,
                    of.maxNanos() / 1e3));
        }
    }

    /** The header line for {@link #asCsv}. */
    public static String csvHeader() {
        return "operation,protocol,connections,pipeline,keys,distribution,value_min_bytes,value_max_bytes,rate_per_second,"
                + "seconds,count,per_second,mean_us,p50_us,p90_us,p99_us,p99_9_us,max_us,errors,"
                + "server_cpu_seconds_per_million\n";
    }

    /** Returns a row for gets and a row for sets. If the load had no gets or no sets, their row is missing. */
    public String asCsv(double cpuSecondsPerMillion) {
        return (gets.count() > 0 ? csvRow("get", gets, cpuSecondsPerMillion) : "")
                + (sets.count() > 0 ? csvRow("set", sets, cpuSecondsPerMillion) : "");
    }

    private String csvRow(String operation, Latencies of, double cpuSecondsPerMillion) {
        StringJoiner row = new StringJoiner(",", "", "\n");
        row.add(operation).add(options.protocol().toString());
        row.add(Integer.toString(options.connections())).add(Integer.toString(options.pipeline()));
        row.add(Long.toString(options.keys())).add(options.distribution().toString());
        row.add(Integer.toString(options.valueMinBytes())).add(Integer.toString(options.valueMaxBytes()));
        row.add(number(options.ratePerSecond())).add(number(options.seconds()));
        row.add(Long.toString(of.count())).add(number(of.perSecond())).add(micros(of.meanNanos()));
        row.add(micros(of.p50Nanos())).add(micros(of.p90Nanos())).add(micros(of.p99Nanos()));
        row.add(micros(of.p999Nanos())).add(micros(of.maxNanos())).add(Long.toString(errors()));
        row.add(Double.isNaN(cpuSecondsPerMillion) ? "" : number(cpuSecondsPerMillion));
        return row.toString();
    }

    /** One JSON object. */
    public String asJson(double cpuSecondsPerMillion) {
        Map<String, Long> ends = new LinkedHashMap<>();
        kinds.forEach((kind, count) -> ends.put(kind.name().toLowerCase(Locale.ROOT), count));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("command", options.asCommand());
        json.put("protocol", options.protocol().toString());
        json.put("connections", options.connections());
        json.put("pipeline", options.pipeline());
        json.put("rate_per_second", new BigDecimal(number(options.ratePerSecond())));
        json.put("seconds", new BigDecimal(number(options.seconds())));
        json.put("get", json(gets));
        json.put("set", json(sets));
        json.put("ends", ends);
        json.put("errors", errors());
        json.put("error_texts", texts);
        json.put("generator_cpu_seconds", new BigDecimal(number(generatorCpuSeconds)));
        json.put(
                "server_cpu_seconds_per_million",
                Double.isFinite(cpuSecondsPerMillion) ? new BigDecimal(number(cpuSecondsPerMillion)) : null);
        return new GsonBuilder()
                        .setPrettyPrinting()
                        .serializeNulls()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(json) + "\n";
    }

    private static Map<String, Number> json(Latencies of) {
        Map<String, Number> json = new LinkedHashMap<>();
        json.put("count", of.count());
        json.put("per_second", new BigDecimal(number(of.perSecond())));
        json.put("mean_us", new BigDecimal(micros(of.meanNanos())));
        json.put("p50_us", new BigDecimal(micros(of.p50Nanos())));
        json.put("p90_us", new BigDecimal(micros(of.p90Nanos())));
        json.put("p99_us", new BigDecimal(micros(of.p99Nanos())));
        json.put("p99_9_us", new BigDecimal(micros(of.p999Nanos())));
        json.put("max_us", new BigDecimal(micros(of.maxNanos())));
        return json;
    }

    private static String name(AnswerKind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String micros(double nanos) {
        return String.format(Locale.ROOT, "%.1f", nanos / 1e3);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }
}
