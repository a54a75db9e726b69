package io.ringleader.cli.common;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Prints rows of cells. Each column is as wide as its longest cell. */
public final class TextTable {
    private final List<String[]> rows = new ArrayList<>();
    private final Set<Integer> leftColumns;

    /**
     * @param leftColumns indexes of the columns with text, which are aligned to the left. All other columns are aligned
     *     to the right, because they contain numbers
     */
    public TextTable(Set<Integer> leftColumns, String... titles) {
        this.leftColumns = leftColumns;
        row(titles);
    }

    public void row(String... cells) {
        rows.add(cells);
    }

    public void print(PrintWriter out) {
        int columns = rows.get(0).length;
        int[] widths = new int[columns];
        for (String[] row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(i == 0 ? "" : "  ");
                String format = "%" + (leftColumns.contains(i) ? "-" : "") + Math.max(1, widths[i]) + "s";
                line.append(String.format(Locale.ROOT, format, row[i]));
            }
            out.println(line.toString().stripTrailing());
        }
    }
}
