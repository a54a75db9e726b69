package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.IncompletePreload;
import io.ringleader.lab.bench.LoadGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills servers with items until they refuse more, and prints how many items they take with the same memory. */
@Command(name = "capacity", mixinStandardHelpOptions = true)
final class Capacity implements Callable<Integer> {
    private static final int MEMORY_MIB = 2_048;
    private static final int VALUE_BYTES = 100;
    private static final int NODES = 3;

    /** More than fit into any of the systems. */
    private static final long ITEMS = 16_000_000;

    @Option(names = "--items", description = "More than fit (${DEFAULT-VALUE}).")
    private long items = ITEMS;

    @Option(names = "--work", defaultValue = "target/bench", description = "For data.")
    private Path work;

    /** @param args see {@code --help} */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Capacity()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, BenchException {
        System.out.printf(Locale.ROOT, "items of 20 + %d bytes in %d MiB%n", VALUE_BYTES, MEMORY_MIB);
        measure(Ringleader.withHeap(NODES, MEMORY_MIB), "stats", "STAT curr_items ");
        measure(Memcached.thatEvictsNothing(MEMORY_MIB), "stats", "STAT curr_items ");
        measure(Redis.inMemory(MEMORY_MIB), "DBSIZE", ":");
        return 0;
    }

    /** Sends all items. A server should refuse the last of them, because its memory is full. */
    private void fill(Candidate candidate) throws BenchException, InterruptedException {
        try {
            new LoadGenerator(candidate.storing(items, VALUE_BYTES, false), new LoadGenerator.Observer() {}).run();
        } catch (IncompletePreload full) {
            System.out.println(candidate.name + " is full.");
        }
    }

    /**
     * @param question asks a server for the number of its items
     * @param answer the beginning of the line with the number
     */
    private void measure(Candidate candidate, String question, String answer)
            throws IOException, InterruptedException, BenchException {
        if (candidate.version() == null) {
            System.out.println(candidate.name + " is not installed and was left out.");
            return;
        }
        try {
            candidate.start(Candidate.emptied(work.resolve("data")).toAbsolutePath());
            fill(candidate);
            List<String> lines = Candidate.ask(candidate.servers.get(0), question, "END", ":");
            long count = lines.stream()
                    .filter(line -> line.startsWith(answer))
                    .mapToLong(line -> Long.parseLong(line.substring(answer.length())))
                    .findFirst()
                    .orElseThrow(() -> new IOException("No number of items in " + lines));
            System.out.printf(Locale.ROOT, "%-16s %,12d items%n", candidate.name, count);
        } finally {
            candidate.stop();
        }
    }
}
