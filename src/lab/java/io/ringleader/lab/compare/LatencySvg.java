package io.ringleader.lab.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws latencies on a logarithmic axis, in one panel for writes and one for reads. The picture has no background, and its
 * colours are readable on light and dark pages. The axes are fixed, so that the charts of two runs can be compared.
 */
final class LatencySvg {
    record Point(int perSecond, double medianMillis, double p99Millis) {}

    /** The points of a system, by rising rate. */
    record Curves(String system, List<Point> sets, List<Point> gets) {}

    /** The p99 of a system under each of many loads, in milliseconds and in rising order. */
    record Tails(String system, boolean isOldBuild, List<Double> reads, List<Double> writes) {}

    private static final int WIDTH = 860;
    private static final int HEIGHT = 430;
    private static final int LEFT = 62;
    private static final int PANEL = 360;
    private static final int GAP = 62;
    private static final int TOP = 70;
    private static final int BOTTOM = 350;
    private static final int LEGENDS_WIDTH = 620;
    private static final String INK = "#747c86";
    private static final List<String> COLOURS =
            List.of("#2384d6", "#d9622b", "#1a9a74", "#b565b0", "#a88a12", "#808080");
    private static final String SOLID = "stroke-width='2.5'";
    private static final String DASHED = "stroke-width='1.3' stroke-dasharray='4 3'";

    private static final List<String> RANKS = List.of("best", "median", "worst");
    private static final List<String> RATES = List.of("1,000", "10,000", "100,000");
    private static final double LOWEST_RATE = 1e3;
    private static final List<String> LATENCIES = List.of("10 µs", "100 µs", "1 ms", "10 ms", "100 ms", "1 s");
    private static final double LOWEST_MILLIS = 0.01;

    private final StringBuilder svg = new StringBuilder();

    private LatencySvg(List<String> systems, String note, String method) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' width='%1$d' font-family='sans-serif'"
                        + " font-size='13' fill='%s'>",
                WIDTH, HEIGHT, INK);
        for (int i = 0; i < systems.size(); i++) {
            legend(LEFT + i * LEGENDS_WIDTH / systems.size(), colour(i), systems.get(i));
        }
        text(LEFT + 2 * PANEL + GAP, 22, "end", note);
        add("<g font-size='11'>");
        text(WIDTH / 2.0, HEIGHT - 10, "middle", method);
        add("</g>");
    }

    /** @param method one line that says how the points were measured */
    static String render(List<Curves> all, String method) {
        LatencySvg picture =
                new LatencySvg(all.stream().map(Curves::system).toList(), "solid: median, dashed: p99", method);
        picture.panel(LEFT, "sets", all, Curves::sets);
        picture.panel(LEFT + PANEL + GAP, "gets", all, Curves::gets);
        return picture.svg + "</svg>\n";
    }

    static String renderTails(List<Tails> all, String method) {
        List<String> systems = all.stream().map(Tails::system).distinct().toList();
        LatencySvg picture =
                new LatencySvg(systems, all.stream().anyMatch(Tails::isOldBuild) ? "dashed: old build" : "", method);
        picture.axes(LEFT, "p99 of writes", RANKS, "loads, in the order of their p99");
        picture.axes(LEFT + PANEL + GAP, "p99 of reads", RANKS, "loads, in the order of their p99");
        for (Tails tails : all) {
            String colour = colour(systems.indexOf(tails.system));
            picture.ranked(LEFT, tails.writes, colour, tails.isOldBuild ? DASHED : SOLID);
            picture.ranked(LEFT + PANEL + GAP, tails.reads, colour, tails.isOldBuild ? DASHED : SOLID);
        }
        return picture.svg + "</svg>\n";
    }

    private void ranked(int left, List<Double> millis, String colour, String style) {
        double step = (double) PANEL / Math.max(1, millis.size() - 1);
        line(IntStream.range(0, millis.size()).mapToObj(i -> place(left + i * step, millis.get(i))), colour, style);
    }

    private void legend(int x, String colour, String system) {
        add("<circle cx='%d' cy='17' r='6' fill='%s'/>", x + 6, colour);
        text(x + 18, 22, "start", system);
    }

    private void axes(int left, String title, List<String> marks, String unit) {
        add("<text x='%d' y='%d' font-size='15' font-weight='bold'>%s</text>", left, TOP - 14, title);
        for (int i = 0; i < marks.size(); i++) {
            double x = left + (double) PANEL * i / (marks.size() - 1);
            add("<path d='M%.1f %dV%d' stroke='%s' opacity='0.3'/>", x, TOP, BOTTOM, INK);
            text(x, BOTTOM + 19, i == marks.size() - 1 ? "end" : "middle", marks.get(i));
        }
        for (int i = 0; i < LATENCIES.size(); i++) {
            double y = y(LOWEST_MILLIS * Math.pow(10, i));
            add("<path d='M%d %.1fh%d' stroke='%s' opacity='0.3'/>", left, y, PANEL, INK);
            text(left - 6, y + 4, "end", LATENCIES.get(i));
        }
        text(left + PANEL / 2.0, BOTTOM + 40, "middle", unit);
    }

    private void panel(int left, String what, List<Curves> all, Function<Curves, List<Point>> curve) {
        axes(left, "Latency of " + what, RATES, what + " per second");
        for (int i = all.size() - 1; i >= 0; i--) { // the first system lies on top
            List<Point> points = curve.apply(all.get(i));
            line(points.stream().map(point -> place(left + x(point.perSecond), point.p99Millis)), colour(i), DASHED);
            line(points.stream().map(point -> place(left + x(point.perSecond), point.medianMillis)), colour(i), SOLID);
            for (Point point : points) {
                add(
                        "<circle cx='%.1f' cy='%.1f' r='3.5' fill='%s'/>",
                        left + x(point.perSecond), y(point.medianMillis), colour(i));
            }
        }
    }

    private static String place(double x, double millis) {
        return String.format(Locale.ROOT, "%.1f,%.1f", x, y(millis));
    }

    private void line(Stream<String> places, String colour, String style) {
        add(
                "<polyline points='%s' fill='none' stroke='%s' %s/>",
                places.collect(Collectors.joining(" ")), colour, style);
    }

    private static String colour(int system) {
        return COLOURS.get(system % COLOURS.size());
    }

    private static double x(double perSecond) {
        return PANEL * share(perSecond / LOWEST_RATE, RATES.size() - 1);
    }

    private static double y(double millis) {
        return BOTTOM - (BOTTOM - TOP) * share(millis / LOWEST_MILLIS, LATENCIES.size() - 1);
    }

    /** The place on an axis, from 0 to 1. A value beyond the axis lies at its end. */
    private static double share(double timesLowest, int decades) {
        return Math.max(0, Math.min(1, Math.log10(timesLowest) / decades));
    }

    private void text(double x, double y, String anchor, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
        add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, escaped);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
