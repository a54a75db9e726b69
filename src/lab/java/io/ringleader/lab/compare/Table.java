package io.ringleader.lab.compare;

import io.ringleader.lab.compare.Figures.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes tables in Markdown with aligned columns, so that they are also easy to read in a terminal. */
final class Table {
    /** @param isNumber whether the cells are aligned to the right */
    record Column(String head, boolean isNumber, Function<Row, String> cell) {
        private int width(List<Row> rows) {
            return rows.stream().map(cell).mapToInt(String::length).reduce(head.length(), Math::max);
        }

        private String aligned(String text, int width) {
            String space = " ".repeat(width - text.length());
            return "| " + (isNumber ? space + text : text + space) + " ";
        }
    }

    private Table() {}

    /** Returns the figures of the systems. */
    static String ofSystems(
            List<Row> rows, Function<Row, String> title, Figures figures, List<? extends Candidate> systems) {
        return render(rows, columnsOf(title, figures, systems));
    }

    private static List<Column> columnsOf(
            Function<Row, String> title, Figures figures, List<? extends Candidate> systems) {
        List<Column> columns = new ArrayList<>(List.of(new Column("", false, title)));
        for (Candidate system : systems) {
            columns.add(new Column(system.name, true, row -> figures.cell(row, system.name)));
        }
        return columns;
    }

    /**
     * Returns the figures of the systems, and how many times better the first system is than each other system. A cluster with
     * one partition is compared with the other systems in the same way.
     */
    static String ofFirstBesideOthers(
            List<Row> rows, Function<Row, String> title, Figures figures, List<? extends Candidate> systems) {
        List<Column> columns = columnsOf(title, figures, systems);
        List<? extends Candidate> others =
                systems.stream().skip(1).filter(each -> !each.hasOnePartition()).toList();
        for (Candidate own :
                systems.stream().filter(each -> !others.contains(each)).toList()) {
            String subject = own.hasOnePartition() ? own.name.substring(own.name.indexOf(',') + 2) + ": " : "";
            for (Candidate other : others) {
                columns.add(new Column(
                        subject + "times better than " + other.name,
                        true,
                        row -> figures.better(row, own.name, other.name)));
            }
        }
        return render(rows, columns);
    }

    static String render(List<Row> rows, List<Column> columns) {
        StringBuilder head = new StringBuilder();
        StringBuilder rule = new StringBuilder();
        List<StringBuilder> lines =
                rows.stream().map(row -> new StringBuilder()).toList();
        for (Column column : columns) {
            int width = column.width(rows);
            head.append(column.aligned(column.head, width));
            rule.append("| ").append("-".repeat(width - 1)).append(column.isNumber ? ": " : "- ");
            for (int i = 0; i < rows.size(); i++) {
                lines.get(i).append(column.aligned(column.cell.apply(rows.get(i)), width));
            }
        }
        return Stream.concat(Stream.of(head, rule), lines.stream())
                .map(line -> line + "|\n")
                .collect(Collectors.joining());
    }
}
