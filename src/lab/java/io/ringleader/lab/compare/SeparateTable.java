package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Rows of {@code make bench} that have their own systems, and their own table in the manual. */
abstract class SeparateTable {
    /** Names the table in the manual, and the file of its report. The title of each row begins with this name and a colon. */
    final String name;

    final List<Candidate> systems;
    final Turns turns;
    private final Figures figures = new Figures();

    SeparateTable(String name, List<Candidate> systems, Turns turns) {
        this.name = name;
        this.systems = new ArrayList<>(systems);
        this.turns = turns;
    }

    /** Starts the systems, and {@linkplain #add adds} the figures of the selected rows. */
    abstract void measure(int rounds) throws IOException, InterruptedException, BenchException;

    abstract boolean hasAllRows();

    /** Returns the programs whose versions stand below the table. */
    List<Candidate> programs() {
        return systems;
    }

    /** Measures the rows, and prints their table. Returns whether the table has all rows and all systems. */
    final boolean run(int rounds) throws IOException, InterruptedException {
        boolean isAnyMissing = systems.removeIf(system -> !system.isInstalled());
        try {
            measure(rounds);
        } catch (BenchException e) {
            throw new IOException("The rows \"" + name + "\" could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems);
        }
        turns.report(name + ".md", Table.ofFirstBesideOthers(figures.rows(), this::title, figures, systems));
        return !isAnyMissing && hasAllRows();
    }

    final void add(Row row, Candidate system, int round, double figure) {
        Rounds.say(system.name + ": " + title(row) + ": " + Figures.number(figure));
        figures.add(row, system.name, round, figure);
    }

    private String title(Row row) {
        return row.title().substring((name + ": ").length()) + ", " + row.unit();
    }

    /** Returns the table of the manual, and the lines below it. */
    final String summary(String command) throws IOException {
        return Table.ofSystems(figures.rows(), this::title, figures, systems)
                + Summary.origin(programs(), command)
                + turns.remarks();
    }
}
