package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Table.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills one node and one memcached with items, and prints how much memory each item takes. */
@Command(name = "bench-memory", mixinStandardHelpOptions = true)
final class MemoryComparison implements Callable<Integer> {
    private static final int VALUE_BYTES = 100;
    private static final int KEY_BYTES = 20;
    /** More than any item takes, so that no limit is reached. */
    private static final int ITEM_MAX_BYTES = 400;

    private static final int COMMAND_TIMEOUT_MILLIS = 60_000;

    private static final int ROUNDS = 3;
    private static final Row LOADED = new Row("resident memory after loading", "bytes", false);
    private static final Row HEAP = new Row("heap in use after a full collection", "bytes", false);
    private static final Row COLLECTED = new Row("resident memory after the collection", "bytes", false);

    private static final Pattern USED_KIB = Pattern.compile("used (\\d+)K");

    @Option(names = "--items", defaultValue = "5000000", description = "How many (${DEFAULT-VALUE}).")
    private long items;

    @Option(names = "--work", defaultValue = "target/bench", description = "For data and the result.")
    private Path work;

    @Option(names = "--write", description = "Changes nothing, because the manual has no such table.")
    private boolean writes;

    private final Figures figures = new Figures();

    /** @param args see {@code --help} */
    public static void main(String[] args) {
        System.exit(new CommandLine(new MemoryComparison()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        long limitBytes = Math.max(512L << 20, items * ITEM_MAX_BYTES);
        System.out.printf(
                Locale.ROOT, "%,d items: keys of %d bytes, values of %d bytes%n", items, KEY_BYTES, VALUE_BYTES);
        // a busy disk makes the node slow, but no store may fail because of that
        Candidate node = new Ringleader(
                1,
                Map.of("timeouts.command_timeout_millis", COMMAND_TIMEOUT_MILLIS, "limits.memory_bytes", limitBytes));
        List<Column> columns = new ArrayList<>(List.of(new Column("bytes per item", false, Row::title)));
        for (Candidate system : List.of(node, new Memcached((int) (limitBytes >> 20)))) {
            if (system.isInstalled()) {
                for (int round = 1; round <= ROUNDS; round++) {
                    measure(system, round);
                }
                columns.add(new Column(system.name, true, row -> figures.cell(row, system.name)));
            }
        }
        String table = Table.render(figures.rows(), columns);
        System.out.print(table);
        Path result = Files.writeString(work.resolve("memory.md"), table);
        System.out.println(writes ? ManualPage.lacks("memory", result) : "Written: " + result);
        return 0;
    }

    private void measure(Candidate candidate, int round) throws IOException, InterruptedException, BenchException {
        try {
            candidate.start(Candidate.emptied(work.resolve("data")).toAbsolutePath());
            long pid = candidate.pids().get(0);
            long residentBefore = residentBytes(pid);
            long heapBefore = candidate.runsJava() ? heapBytes(pid) : 0;
            new LoadGenerator(candidate.storing(items, VALUE_BYTES, true), new LoadGenerator.Observer() {}).run();
            requireItems(candidate);
            long resident = residentBytes(pid) - residentBefore;
            record(candidate, round, LOADED, resident);
            if (candidate.runsJava()) {
                long heap = heapBytes(pid) - heapBefore;
                record(candidate, round, HEAP, heap);
                record(candidate, round, COLLECTED, residentBytes(pid) - residentBefore);
            }
        } finally {
            candidate.stop();
        }
    }

    private void record(Candidate system, int round, Row row, long bytes) {
        figures.add(row, system.name, round, (double) bytes / items);
        System.out.printf(
                Locale.ROOT,
                "%-16s %-38s %8.1f bytes per item (%,d MiB)%n",
                system.name,
                row.title(),
                (double) bytes / items,
                bytes >> 20);
    }

    /** Requires that all items are there: a missing item would look like saved memory. */
    private void requireItems(Candidate candidate) throws IOException {
        List<String> stats = Candidate.ask(candidate.servers.get(0), "stats", "END");
        if (!stats.contains("STAT curr_items " + items)) {
            throw new IOException(candidate.name + " does not hold " + items + " items: " + stats);
        }
    }

    private static long residentBytes(long pid) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("\\D+", "")) << 10;
            }
        }
        throw new IOException("/proc/" + pid + "/status has no VmRSS.");
    }

    private static long heapBytes(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        // A histogram forces a full collection, whatever the flags are.
        Candidate.output(jcmd, Long.toString(pid), "GC.class_histogram");
        String info = Candidate.output(jcmd, Long.toString(pid), "GC.heap_info");
        Matcher used = USED_KIB.matcher(info == null ? "" : info);
        if (!used.find()) {
            throw new IOException("jcmd does not tell how much of the heap is in use: " + info);
        }
        return Long.parseLong(used.group(1)) << 10;
    }
}
