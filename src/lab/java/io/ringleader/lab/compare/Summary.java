package io.ringleader.lab.compare;

import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Table.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The figures that users ask for first, with titles in plain words: for the top of the page, and for the README. */
final class Summary {
    private static final String BEGIN = "<!-- benchmarks: begin -->\n";
    private static final String END = "<!-- benchmarks: end -->";
    private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\n)+");

    private static final List<String> SYSTEMS =
            List.of("Ringleader R=3", "memcached", "Redis", "Redis, WAIT 1", "etcd");

    /** @param row the title of the measured row */
    private record Line(String title, String row, boolean isInReadme) {}

    private static final List<Line> LINES = List.of(
            new Line("sets per second, 50 clients that wait", "set, 50 connections", true),
            new Line("sets per second, pipelines of 16", "set, 50 connections, pipeline 16", true),
            new Line("gets per second, 50 clients that wait", "get, 50 connections", true),
            new Line("gets per second, pipelines of 16", "get, 50 connections, pipeline 16", false),
            new Line("mixed writes per second, pipelines of 16", "mixed writes, 50 connections, pipeline 16", false),
            new Line("transactions per second, 50 clients", "transaction of 2 of 100000 keys, 50 connections", false),
            new Line("median µs for a set, 1 client", "set, 1 connection, p50", true),
            new Line("p99 µs for a set, 50 clients", "set, 50 connections, p99", false),
            new Line("median µs for a get, 50 clients", "get, 50 connections, p50", false),
            new Line("p99 µs for a get, 50 clients", "get, 50 connections, p99", false),
            new Line("items in 2 GiB", Rows.CAPACITY.title(), false),
            new Line("ms without writes after `kill -9`", Rows.FAIL_OVER.title(), false));

    private Summary() {}

    /** The table for the page, or nothing if none of its figures were measured. */
    static String table(Figures figures) {
        return table(figures, LINES);
    }

    /** Returns the page with new figures in its first table. Adds the other figures of this table to {@code figures}. */
    static String intoPage(String page, Figures figures) {
        Matcher table = TABLE.matcher(page);
        if (!table.find()) {
            throw new IllegalArgumentException("The page has no table. \"make bench\" writes one.");
        }
        List<List<String>> cells = table.group()
                .lines()
                .map(line ->
                        Stream.of(line.split("\\|")).skip(1).map(String::strip).toList())
                .toList();
        List<String> head = cells.get(0);
        for (Line line : LINES) {
            Row row = new Row(line.row, "", true);
            if (figures.rows().stream().anyMatch(measured -> measured.title().equals(line.row))) {
                continue;
            }
            for (List<String> old : cells) {
                for (int i = 1; old.get(0).equals(line.title) && i < head.size(); i++) {
                    if (!old.get(i).equals(Figures.NONE)) {
                        figures.add(
                                row,
                                head.get(i),
                                1,
                                Double.parseDouble(old.get(i).replace(",", "")));
                    }
                }
            }
        }
        return page.substring(0, table.start()) + table(figures) + page.substring(table.end());
    }

    /** Returns the README with new figures between its two marks. */
    static String intoReadme(String readme, Figures figures) {
        int begin = readme.indexOf(BEGIN);
        int end = readme.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException("README.md needs the lines " + BEGIN.strip() + " and " + END + ".");
        }
        return readme.substring(0, begin + BEGIN.length())
                + table(figures, LINES.stream().filter(Line::isInReadme).toList())
                + readme.substring(end);
    }

    private static String table(Figures figures, List<Line> lines) {
        Map<Row, String> titles = new LinkedHashMap<>();
        for (Line line : lines) {
            figures.rows().stream()
                    .filter(row -> row.title().equals(line.row))
                    .forEach(row -> titles.put(row, line.title));
        }
        List<Row> rows = List.copyOf(titles.keySet());
        List<Column> columns = new ArrayList<>(List.of(new Column("what", false, titles::get)));
        for (String system : SYSTEMS) {
            if (rows.stream().anyMatch(row -> figures.has(row, system))) {
                columns.add(new Column(system, true, row -> figures.median(row, system)));
            }
        }
        return columns.size() == 1 ? "" : Table.render(rows, columns);
    }
}
