package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Bank;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.EtcdBank;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.TransferLoad.Result;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures transfers between accounts in three {@link Zones}, beside etcd or beside earlier builds. The clients use the
 * proxy or the member of etcd in their own zone. These rows have a table of their own.
 */
final class Transfers {
    private static final String PREFIX = "transfers: ";
    private static final long FAR_LINK_NANOS = 10_000_000;
    private static final int CLIENTS = 12;
    private static final int HEAVY_CLIENTS = 48;
    private static final int MANY = 1_000;
    private static final int FEW = 4;
    /** The braces have a meaning only for this build. */
    private static final String TOGETHER = "{17}account";

    /** @param counts whether this build uses decr and incr. The other systems read first in any case */
    private record Traffic(String name, long linkNanos, int accounts, boolean counts, String keyPrefix, int clients) {
        Traffic(String name, long linkNanos, int accounts, boolean counts, String keyPrefix) {
            this(name, linkNanos, accounts, counts, keyPrefix, CLIENTS);
        }

        Traffic(String name, long linkNanos, int accounts, boolean counts) {
            this(name, linkNanos, accounts, counts, "account");
        }

        Row rate() {
            return new Row(PREFIX + name, "per second", true);
        }

        Row p99() {
            return new Row(PREFIX + name + ", p99", "ms", false);
        }

        List<Row> rows() {
            return List.of(rate(), p99());
        }
    }

    private static final List<Traffic> LOADS = List.of(
            new Traffic("0.5 ms links, 1,000 accounts", Zones.LINK_NANOS, MANY, false),
            new Traffic("0.5 ms links, 1,000 accounts, incr", Zones.LINK_NANOS, MANY, true),
            new Traffic("10 ms links, 4 accounts", FAR_LINK_NANOS, FEW, false),
            new Traffic("10 ms links, 4 accounts, incr", FAR_LINK_NANOS, FEW, true),
            new Traffic("10 ms links, 4 accounts, one partition key, incr", FAR_LINK_NANOS, FEW, true, TOGETHER));

    /**
     * Begins the warm-up. The measured loads are slow, so each of the six Java processes would need minutes to find the
     * code that is worth compiling. With 48 clients, transfers also compete for keys, but many still finish.
     */
    private static final List<Traffic> HEAVY_LOADS = List.of(
            new Traffic("heavy", Zones.LINK_NANOS, MANY, false, "account", HEAVY_CLIENTS),
            new Traffic("heavy, incr", Zones.LINK_NANOS, MANY, true, "account", HEAVY_CLIENTS),
            new Traffic("heavy, one partition key, incr", Zones.LINK_NANOS, MANY, true, TOGETHER, HEAVY_CLIENTS));

    static final List<Row> ROWS =
            LOADS.stream().flatMap(traffic -> traffic.rows().stream()).toList();

    private final Figures figures = new Figures();
    private final List<Candidate> systems = new ArrayList<>();
    private final List<Row> rows;
    private final double seconds;
    private final Turns turns;

    /**
     * @param selected the rows that the user wants, of which this class measures its own
     * @param oldPrograms the scripts that start earlier builds, which take the place of etcd
     */
    Transfers(List<Row> selected, List<String> oldPrograms, double seconds, Turns turns) {
        this.seconds = seconds;
        this.turns = turns;
        rows = ROWS.stream().filter(selected::contains).toList();
        systems.add(ProxiedCluster.withProxyInEachZone().withPartitionKeys());
        for (String program : oldPrograms) {
            if (Candidate.output(program, "proxy", "--help").contains("--zone")) {
                systems.add(ProxiedCluster.withProxyInEachZone("old " + (oldPrograms.indexOf(program) + 1), program));
            } else {
                Rounds.say(program + " is left out of the transfers, because it has no proxy with --zone.");
            }
        }
        if (oldPrograms.isEmpty()) {
            systems.add(ProxiedCluster.withProxyInEachZone().withOnePartition().withPartitionKeys());
            systems.add(new Etcd());
        }
    }

    /** Measures the rows, prints their table, and writes it to a file. Returns whether all systems were installed. */
    boolean run(int rounds) throws IOException, InterruptedException {
        Delays.requireStrace("transfers");
        boolean isAnyMissing = systems.removeIf(system -> !system.isInstalled());
        List<Traffic> loads = LOADS.stream()
                .filter(traffic -> !Collections.disjoint(traffic.rows(), rows))
                .toList();
        try {
            for (Candidate system : systems) {
                system.delay(Zones.LINK_NANOS, Zones.SYNC_NANOS);
                turns.start(system);
                // Every warm-up has the fast links, because Java compiles only code that runs often.
                turns.warmUp(
                        system,
                        HEAVY_LOADS,
                        loads,
                        traffic -> load(system, traffic, 0, traffic.accounts == FEW ? 0.1 : 2));
            }
            // All rounds of a load follow each other, so the systems must adapt to slower links only once.
            for (Traffic traffic : loads) {
                measure(traffic, rounds);
            }
        } catch (BenchException e) {
            throw new IOException("The rows of transfers could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems);
        }
        turns.report("transfers.md", table());
        return !isAnyMissing;
    }

    private void measure(Traffic traffic, int rounds) throws IOException, InterruptedException, BenchException {
        systems.forEach(system -> system.delays.changeLinks(traffic.linkNanos));
        for (int round = 1; round <= rounds; round++) {
            long seed = round;
            for (Candidate system : Turns.order(systems, round)) {
                Result result = turns.measure(system, () -> load(system, traffic, seed, seconds));
                Rounds.say("%s: %s: %s per second, and all balances are right"
                        .formatted(system.name, traffic.rate().title(), Figures.number(result.perSecond())));
                figures.add(traffic.rate(), system.name, round, result.perSecond());
                figures.add(traffic.p99(), system.name, round, result.p99Millis());
            }
        }
    }

    private Result load(Candidate system, Traffic traffic, long seed, double forSeconds)
            throws IOException, InterruptedException {
        int accounts = traffic.accounts;
        boolean counts = traffic.counts && (system.equals(systems.get(0)) || system.hasOnePartition());
        try {
            return new TransferLoad(
                            client -> connect(system, client, counts), traffic.keyPrefix, accounts, System::nanoTime)
                    .run(traffic.clients, seed, Turns.LEAD_IN_SECONDS, forSeconds);
        } catch (IOException e) {
            throw new IOException(system.name + ", " + accounts + " accounts: " + e.getMessage(), e);
        }
    }

    private static Bank connect(Candidate system, int client, boolean counts) throws IOException {
        InetSocketAddress server = system.servers.get(client % system.servers.size());
        return system instanceof Etcd
                ? new EtcdBank(server, ZonedCluster.PATIENCE)
                : new RingleaderBank(server, ZonedCluster.PATIENCE, counts);
    }

    private String table() {
        return Table.ofFirstBesideOthers(
                rows, row -> row.title().substring(PREFIX.length()) + ", " + row.unit(), figures, systems);
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return table() + Summary.origin(systems, command) + turns.remarks();
    }
}
