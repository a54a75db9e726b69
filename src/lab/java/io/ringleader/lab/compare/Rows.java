package io.ringleader.lab.compare;

import static io.ringleader.lab.compare.Load.Quantity.ALL_THREADS;
import static io.ringleader.lab.compare.Load.Quantity.BUSIEST_THREAD;
import static io.ringleader.lab.compare.Load.Quantity.CPU;
import static io.ringleader.lab.compare.Load.Quantity.DISK;
import static io.ringleader.lab.compare.Load.Quantity.ERRORS;
import static io.ringleader.lab.compare.Load.Quantity.LOCKED;
import static io.ringleader.lab.compare.Load.Quantity.MESSAGES;
import static io.ringleader.lab.compare.Load.Quantity.P50;
import static io.ringleader.lab.compare.Load.Quantity.P99;
import static io.ringleader.lab.compare.Load.Quantity.RATE;
import static io.ringleader.lab.compare.Load.Quantity.SYNCS;
import static io.ringleader.lab.compare.Load.Quantity.WAKE_UPS;

import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Load.Kind;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All rows of the comparison, and the loads that fill them. */
final class Rows {
    static final Row SYNC = new Row("fdatasync of 4 KiB on the same disk, p50", "us", false);
    /** This is like the load of three nodes that share a disk. */
    static final Row SYNC_OF_THREE = new Row("the same, of three files side by side, p50", "us", false);

    private static final List<Load> LOADS = List.of(
            Load.of("set, 1 connection", Kind.SETS, 1, 1, P50),
            Load.of("set, 50 connections", Kind.SETS, 50, 1, RATE, P99, CPU, MESSAGES, SYNCS, WAKE_UPS),
            Load.of("set, 50 connections, pipeline 16", Kind.SETS, 50, 16, RATE, CPU),
            Load.of("get, 50 connections", Kind.GETS, 50, 1, RATE, P99, CPU),
            Load.of("get, 50 connections, pipeline 16", Kind.GETS, 50, 16, RATE, CPU),
            Load.of("9:1, 50 connections", Kind.NINE_GETS_TO_ONE_SET, 50, 1, RATE, CPU),
            Load.of("set, 1 connection, pipeline 400", Kind.SETS, 1, 400, RATE),
            Load.of("mixed writes, 1 connection, pipeline 400", Kind.MIXED_WRITES, 1, 400, RATE),
            Load.of("mixed writes, 50 connections, pipeline 16", Kind.MIXED_WRITES, 50, 16, RATE),
            transactions("2 of 100000 keys, 1 connection", Kind.TRANSACTIONS, 1, 1),
            transactions("2 of 100000 keys, 50 connections", Kind.TRANSACTIONS, 50, 1),
            transactions("2 of 100000 keys, 50 connections, pipeline 16", Kind.TRANSACTIONS, 50, 16),
            transactions("2 of 100 keys, 50 connections", Kind.HOT_TRANSACTIONS, 50, 1),
            transactions("2 keys of one partition, 1 connection", Kind.TRANSACTIONS_IN_A_PARTITION, 1, 1),
            transactions("2 keys of one partition, 50 connections", Kind.TRANSACTIONS_IN_A_PARTITION, 50, 1),
            Load.of("threads: get, 400 connections at one node", Kind.GETS, 400, 1, BUSIEST_THREAD, ALL_THREADS),
            Load.of("threads: set, 400 connections at one node", Kind.SETS, 400, 1, BUSIEST_THREAD, ALL_THREADS),
            Load.of("large: set of 10 KB, 50 connections", Kind.SETS_OF_10_KB, 50, 1, RATE, DISK),
            Load.of("large: set of 500 KB, 8 connections", Kind.SETS_OF_500_KB, 8, 1, RATE, DISK),
            // These loads come last, because they replace the values that the loads above read.
            application("sessions with gat", Kind.SESSION_GATS, 400),
            application("sessions with set", Kind.SESSION_SETS, 400),
            application("sessions with add, get, set, delete", Kind.SHORT_SESSIONS, 400),
            application("rate limiter with add, incr", Kind.RATE_LIMITER, 400),
            application("popular page of 100 KB", Kind.POPULAR_PAGE, 1000),
            application("gets of 100 keys", Kind.GETS_OF_MANY_KEYS, 50),
            application("full cache during a backup", Kind.FULL_CACHE, 50));

    static final List<Row> WITH_OWN_TABLES = Stream.of(
                    ReadModes.ROWS,
                    Zones.ROWS,
                    Transfers.ROWS,
                    Waits.ROWS,
                    Production.ROWS,
                    ColdStart.ROWS,
                    ThroughProxies.ROWS,
                    Pipelines.ROWS,
                    SlowLeader.ROWS,
                    List.of(SimulatedScale.ROW))
            .flatMap(List::stream)
            .toList();

    static final List<Row> ALL = Stream.of(
                    Stream.of(SYNC, SYNC_OF_THREE),
                    LOADS.stream().flatMap(load -> load.rows().stream()),
                    ScaleOut.ROWS.stream(),
                    WITH_OWN_TABLES.stream())
            .flatMap(rows -> rows)
            .toList();

    private Rows() {}

    private static Load transactions(String what, Kind kind, int connections, int pipeline) {
        return Load.of("transaction of " + what, kind, connections, pipeline, RATE, LOCKED);
    }

    private static Load application(String what, Kind kind, int connections) {
        return Load.of("app: " + what + ", " + connections + " connections", kind, connections, 1, RATE, P99, ERRORS);
    }

    /**
     * Returns the rows in whose titles a regular expression is found.
     *
     * @throws IllegalArgumentException if there is no such row; the message lists all rows
     */
    static List<Row> matching(String regex) {
        Pattern pattern;
        try {
            pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "ROWS is no regular expression: " + e.getMessage().replace(System.lineSeparator(), "\n"), e);
        }
        List<Row> matching =
                ALL.stream().filter(row -> pattern.matcher(row.title()).find()).toList();
        if (matching.isEmpty()) {
            throw new IllegalArgumentException("No row matches ROWS=\"" + regex + "\". The rows are:\n"
                    + ALL.stream().map(row -> "  " + row.title()).collect(Collectors.joining("\n")));
        }
        return matching;
    }

    /** Whether some of these rows are measured for a system. */
    static boolean areFor(Candidate system, List<Row> rows) {
        if (system instanceof ScaledCluster) {
            return !Collections.disjoint(ScaleOut.ROWS, rows);
        }
        if (system instanceof Ringleader cluster && cluster.isCache()) {
            // a cache has no rows of the disk
            return !loads(rows, system).isEmpty();
        }
        return rows.contains(SYNC)
                || rows.contains(SYNC_OF_THREE)
                || !loads(rows, system).isEmpty();
    }

    /** The loads of these rows, grouped by their {@link Load#family}. */
    static Collection<List<Load>> families(Collection<Row> rows) {
        return LOADS.stream()
                .filter(load -> !Collections.disjoint(load.rows(), rows))
                .collect(Collectors.groupingBy(Load::family, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** The loads that a system needs for these rows. */
    static List<Load> loads(Collection<Row> rows, Candidate candidate) {
        return LOADS.stream()
                .filter(load -> load.suits(candidate) && !Collections.disjoint(load.rows(), rows))
                .toList();
    }
}
