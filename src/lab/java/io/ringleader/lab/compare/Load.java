package io.ringleader.lab.compare;

import io.ringleader.bench.BenchOptions;
import io.ringleader.bench.BenchOptions.Protocol;
import io.ringleader.bench.BenchResult;
import io.ringleader.bench.Latencies;
import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.compare.Figures.Row;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * A load for a system, and the rows that it fills.
 *
 * @param name the first part of the titles of its rows
 * @param peak if not null, this load has a fixed rate: half of what the system reaches under the load {@code peak}
 * @param quantities what the page shows of the result, each in a row of its own
 */
record Load(String name, Kind kind, int connections, int pipeline, Load peak, List<Quantity> quantities) {
    static final int KEYS = 100_000;
    private static final int HOT_KEYS = 100;
    static final int VALUE_BYTES = 100;
    /** The size of all values together, if they are large. */
    private static final int LARGE_VALUES_BYTES = 100_000_000;

    private static final int WARM_CONNECTIONS = 50;
    private static final int WARM_PIPELINE = 16;

    /** Which requests the clients send. */
    enum Kind {
        SETS,
        GETS,
        GETS_AND_SETS,
        SETS_OF_10_KB,
        SETS_OF_500_KB,
        /** Set, replace, append and touch, with different times to live. */
        MIXED_WRITES,
        /** Each transaction sets two keys. */
        TRANSACTIONS,
        /** The two keys are chosen among a few keys, so that transactions often conflict. */
        HOT_TRANSACTIONS,
        /** The two keys are in the same partition. */
        TRANSACTIONS_IN_A_PARTITION
    }

    /** One figure of a measurement. */
    enum Quantity {
        RATE("", "per second", true, meter -> meter.result().perSecond()),
        P50(", p50", "us", false, meter -> latencies(meter).p50Nanos() / 1e3),
        P99(", p99", "us", false, meter -> latencies(meter).p99Nanos() / 1e3),
        P999(", p99.9", "us", false, meter -> latencies(meter).p999Nanos() / 1e3),
        CPU(", processor time of all its processes", "s per million", false, Meter::cpuMicros),
        MESSAGES(", messages between nodes", "per 100", false, meter -> 100 * meter.perSet("peer_writes")),
        SYNCS(", syncs", "per 100", false, meter -> 100 * meter.perSet("log_syncs")),
        WAKE_UPS(", wake-ups of threads", "per 100", false, meter -> 100 * meter.wakeUps()),
        BUSIEST_THREAD(
                ", busiest thread",
                "us",
                false,
                meter -> threadMicros(meter).max().orElse(Double.NaN)),
        ALL_THREADS(", all threads", "us", false, meter -> threadMicros(meter).sum()),
        DISK(
                ", bytes to each disk",
                "per byte",
                false,
                meter -> meter.diskBytesPerByte(meter.result().options().valueMaxBytes())),
        LOCKED(", attempts that met a lock", "%", false, Meter::lockedPercent);

        private final String title;
        private final String unit;
        private final boolean moreIsBetter;
        private final ToDoubleFunction<Meter> figure;

        Quantity(String title, String unit, boolean moreIsBetter, ToDoubleFunction<Meter> figure) {
            this.title = title;
            this.unit = unit;
            this.moreIsBetter = moreIsBetter;
            this.figure = figure;
        }

        private static Latencies latencies(Meter meter) {
            BenchResult result = meter.result();
            return result.options().getRatio() == 1 ? result.gets() : result.sets();
        }

        private static DoubleStream threadMicros(Meter meter) {
            return meter.threadMicros().stream().mapToDouble(Map.Entry::getValue);
        }

        /** Returns NaN if the system has no such figure. */
        double of(Meter meter) {
            return figure.applyAsDouble(meter);
        }
    }

    static Load of(String name, Kind kind, int connections, int pipeline, Quantity... quantities) {
        return new Load(name, kind, connections, pipeline, null, List.of(quantities));
    }

    Row row(Quantity quantity) {
        return new Row(name + quantity.title, quantity.unit, quantity.moreIsBetter);
    }

    List<Row> rows() {
        return quantities.stream().map(this::row).toList();
    }

    /** Whether the system can do this, and the result would not be the same as in the column of another system. */
    boolean suits(Candidate candidate) {
        boolean hasAllThreads = candidate instanceof Ringleader cluster && cluster.hasAllThreads();
        if (quantities.contains(Quantity.BUSIEST_THREAD)) {
            return hasAllThreads || candidate.protocol == Protocol.REDIS || candidate instanceof Memcached;
        }
        return !hasAllThreads
                && switch (kind) {
                    case SETS -> true;
                    case SETS_OF_10_KB, SETS_OF_500_KB -> !(candidate instanceof Etcd); // it keeps all old versions
                    case GETS, GETS_AND_SETS -> !candidate.hasOnlyWrites();
                    case MIXED_WRITES -> candidate.protocol == Protocol.MEMCACHED;
                    case TRANSACTIONS, HOT_TRANSACTIONS ->
                        !candidate.hasOnlyWrites() && !(candidate instanceof Memcached);
                    case TRANSACTIONS_IN_A_PARTITION -> !candidate.hasOnlyWrites() && candidate instanceof Ringleader;
                };
    }

    /** The load that prepares a system for this load. Similar loads share it. */
    Load warmUp() {
        Kind warm = switch (kind) {
            case SETS, GETS, GETS_AND_SETS -> Kind.GETS_AND_SETS;
            case SETS_OF_10_KB, SETS_OF_500_KB, MIXED_WRITES -> kind;
            case TRANSACTIONS, HOT_TRANSACTIONS, TRANSACTIONS_IN_A_PARTITION -> Kind.TRANSACTIONS;
        };
        int clients = valueBytes() > VALUE_BYTES ? connections : Math.max(connections, WARM_CONNECTIONS);
        return of("warm-up", warm, clients, Math.min(pipeline, WARM_PIPELINE));
    }

    private int valueBytes() {
        return kind == Kind.SETS_OF_10_KB ? 10_000 : kind == Kind.SETS_OF_500_KB ? 500_000 : VALUE_BYTES;
    }

    BenchOptions.Builder options(Candidate candidate, double seconds) {
        BenchOptions.Builder options = new BenchOptions.Builder(candidate.protocol, candidate.servers)
                .connections(connections, pipeline)
                .keys(kind == Kind.HOT_TRANSACTIONS ? HOT_KEYS : Math.min(KEYS, LARGE_VALUES_BYTES / valueBytes()))
                .valueBytes(valueBytes(), valueBytes())
                .getRatio(kind == Kind.GETS ? 1 : kind == Kind.GETS_AND_SETS ? 0.5 : 0)
                .seconds(Math.max(0.5, seconds / 5), seconds);
        return switch (kind) {
            case SETS, GETS, GETS_AND_SETS, SETS_OF_10_KB, SETS_OF_500_KB -> options;
            case MIXED_WRITES -> options.mixedWrites(true);
            case TRANSACTIONS, HOT_TRANSACTIONS -> options.transactions(2, 0);
            case TRANSACTIONS_IN_A_PARTITION -> options.transactions(2, ClusterConfig.DEFAULT_PARTITIONS);
        };
    }

    /** The warm-up is longer than at full speed, because Java compiles code again for a different load. */
    BenchOptions.Builder options(Candidate candidate, double seconds, double ratePerSecond) {
        return options(candidate, seconds).ratePerSecond(ratePerSecond).seconds(seconds, seconds);
    }
}
