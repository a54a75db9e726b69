package io.ringleader.lab.compare;

import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Table.Column;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures that users ask for first, with titles in plain words: the first table of docs/performance.md. */
final class Summary {
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");
    private static final Row PROMISE = new Row("an acknowledged write is", "", true);

    /** @param row the title of the measured row */
    private record Line(String title, String row) {}

    private static final List<Line> LINES = List.of(
            new Line("sets/s, 50 clients that wait", "set, 50 connections"),
            new Line("sets/s, pipelines of 16", "set, 50 connections, pipeline 16"),
            new Line("gets/s, 50 clients that wait", "get, 50 connections"),
            new Line("gets/s, pipelines of 16", "get, 50 connections, pipeline 16"),
            new Line("9:1 per s, 50 clients that wait", "9:1, 50 connections"),
            new Line("median µs of a set, 1 client", "set, 1 connection, p50"));

    /** The rows that must be measured. */
    static final List<Row> ROWS = Stream.concat(
                    Stream.of(Rows.SYNC),
                    LINES.stream()
                            .map(line -> Rows.matching("^" + line.row + "$").get(0)))
            .toList();

    private Summary() {}

    /** Returns the systems of the table. Valkey stands for Redis without {@code WAIT}, if both are installed. */
    static List<Candidate> systems() {
        Redis valkey = Redis.valkey(false);
        return List.of(
                new Ringleader(3),
                Ringleader.withOnePartition(3),
                Ringleader.withReadLeases(3),
                new Etcd(),
                Redis.valkey(true),
                new Redis(true),
                valkey.version() == null ? new Redis(false) : valkey,
                new Memcached(1024));
    }

    /** Returns the table, with a column for each of these systems that was measured. */
    static String table(Figures figures, List<Candidate> systems) {
        Map<Row, String> titles = new LinkedHashMap<>(Map.of(PROMISE, PROMISE.title()));
        for (Line line : LINES) {
            figures.rows().stream()
                    .filter(row -> row.title().equals(line.row))
                    .forEach(row -> titles.put(row, line.title));
        }
        List<Row> rows = List.copyOf(titles.keySet());
        List<Column> columns = new ArrayList<>(List.of(new Column("", false, titles::get)));
        for (Candidate system : systems) {
            if (rows.stream().anyMatch(row -> figures.has(row, system.name))) {
                columns.add(new Column(
                        system.name,
                        true,
                        row -> row.equals(PROMISE) ? system.promise() : figures.cell(row, system.name)));
            }
        }
        return Table.render(rows, columns);
    }

    /** Returns the lines below the table, which say how it was measured. */
    static String origin(Figures figures, List<Candidate> systems, String command, String machine) {
        String versions = versions(systems.stream()
                .filter(system -> figures.has(Rows.SYNC, system.name))
                .toList());
        return "R=3 is three nodes, by default with 16 partitions, and 9:1 is nine gets to one set.\n`%s` measured this on %s,\nwith a disk that syncs in %s µs: %s.\n"
                .formatted(command, machine, figures.median(Rows.SYNC, systems.get(0).name), versions);
    }

    /** Returns these lines for another table. */
    static String origin(List<? extends Candidate> systems, String command) throws IOException {
        return "\n`%s` measured this on %s:\n%s.\n".formatted(command, ManualPage.machine(), versions(systems));
    }

    static String versions(List<? extends Candidate> systems) {
        return systems.stream()
                .map(system -> system.name.split("[ ,]", -1)[0] + " " + number(system.version()))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static String number(String version) {
        Matcher found = VERSION.matcher(String.valueOf(version));
        return found.find() ? found.group() : version;
    }
}
