package io.ringleader.lab.compare;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleFunction;

/** The results: for each row of the table and each system, one figure for each round. */
final class Figures {
    /**
     * A row of the table.
     *
     * @param moreIsBetter false for times
     */
    record Row(String title, String unit, boolean moreIsBetter) {
        /** How many times better a figure is than another. Below 1, it is worse. */
        double better(double figure, double other) {
            return moreIsBetter ? figure / other : other / figure;
        }
    }

    static final String NONE = "–";
    /** The unit of whole numbers. */
    static final String COUNT = "count";

    private final Map<Row, Map<String, Map<Integer, Double>>> figures = new LinkedHashMap<>();

    void add(Row row, String system, int round, double figure) {
        figures.computeIfAbsent(row, r -> new LinkedHashMap<>())
                .computeIfAbsent(system, s -> new TreeMap<>())
                .put(round, figure);
    }

    List<Row> rows() {
        return List.copyOf(figures.keySet());
    }

    private Map<Integer, Double> rounds(Row row, String system) {
        return figures.getOrDefault(row, Map.of()).getOrDefault(system, Map.of());
    }

    boolean has(Row row, String system) {
        return !rounds(row, system).isEmpty();
    }

    /** The median alone. */
    String median(Row row, String system) {
        return has(row, system) ? number(median(rounds(row, system).values())) : NONE;
    }

    static double median(Collection<Double> some) {
        List<Double> sorted = sorted(some);
        int n = sorted.size();
        return (sorted.get((n - 1) / 2) + sorted.get(n / 2)) / 2;
    }

    /** The median, with the lowest and the highest figure of all rounds. */
    String cell(Row row, String system) {
        return spread(sorted(rounds(row, system).values()), row.unit.equals(COUNT) ? Figures::count : Figures::number);
    }

    /**
     * How many times better a system is than another system in the same round: the median, with the lowest and the
     * highest ratio of all rounds. Rounds differ, because the machine is sometimes slower. This changes the figures of
     * both systems, but hardly their ratio.
     */
    String better(Row row, String system, String other) {
        Map<Integer, Double> theirs = rounds(row, other);
        List<Double> ratios = new ArrayList<>();
        rounds(row, system).forEach((round, ours) -> {
            double ratio = row.better(ours, theirs.getOrDefault(round, Double.NaN));
            if (Double.isFinite(ratio)) {
                ratios.add(ratio);
            }
        });
        boolean bothWinRounds =
                ratios.stream().anyMatch(ratio -> ratio < 1) && ratios.stream().anyMatch(ratio -> ratio > 1);
        return (bothWinRounds ? "within the noise: " : "") + spread(sorted(ratios), Figures::ratio);
    }

    private static List<Double> sorted(Collection<Double> some) {
        return some.stream().sorted().toList();
    }

    private static String spread(List<Double> sorted, DoubleFunction<String> format) {
        if (sorted.isEmpty()) {
            return NONE;
        }
        String median = format.apply(median(sorted));
        return sorted.size() == 1
                ? median
                : median + " (" + format.apply(sorted.getFirst()) + "–" + format.apply(sorted.getLast()) + ")";
    }

    /** The number with three significant digits, and with separators between thousands. */
    static String number(double value) {
        if (Double.isInfinite(value)) {
            return "not reached";
        }
        if (value >= 100) {
            double scale = Math.pow(10, Math.floor(Math.log10(value)) - 2);
            return String.format(Locale.ROOT, "%,d", (long) (Math.round(value / scale) * scale));
        }
        return String.format(Locale.ROOT, value >= 10 ? "%.1f" : "%.2f", value);
    }

    private static String count(double value) {
        return number(value).replaceAll("\\.0+$", "");
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, value < 0.1 ? "%.3f" : "%.2f", value);
    }
}
