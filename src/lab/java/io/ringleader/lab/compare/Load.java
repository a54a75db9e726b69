package io.ringleader.lab.compare;

import io.ringleader.bench.BenchOptions;
import io.ringleader.bench.BenchOptions.Protocol;
import io.ringleader.bench.BenchResult;
import io.ringleader.bench.Latencies;
import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.compare.Figures.Row;
import java.util.List;
import java.util.function.ToDoubleFunction;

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
    private static final int WARM_CONNECTIONS = 50;
    private static final int WARM_PIPELINE = 16;

    /** Which requests the clients send. */
    enum Kind {
        SETS,
        GETS,
        GETS_AND_SETS,
        /** Set, replace, append and touch, with different times to live. */
        MIXED_WRITES,
        /** Each transaction sets two keys. */
        TRANSACTIONS,
        /** The two keys are chosen among a few keys, so that transactions often conflict. */
        HOT_TRANSACTIONS,
        /** The two keys are in the same partition. */
        TRANSACTIONS_IN_A_PARTITION
    }

    /** A result, with what the generator cannot know: processor time of the system, and its transactions. */
    record Outcome(BenchResult result, double cpuSeconds, double lockedPercent) {
        private Latencies latencies() {
            return result.options().getRatio() == 1 ? result.gets() : result.sets();
        }
    }

    /** One figure of an outcome. */
    enum Quantity {
        RATE("", "per second", true, outcome -> outcome.result.perSecond()),
        P50(", p50", "us", false, outcome -> outcome.latencies().p50Nanos() / 1e3),
        P99(", p99", "us", false, outcome -> outcome.latencies().p99Nanos() / 1e3),
        P999(", p99.9", "us", false, outcome -> outcome.latencies().p999Nanos() / 1e3),
        CPU(
                ", processor time of all its processes",
                "s per million",
                false,
                outcome -> outcome.cpuSeconds
                        / (outcome.result.perSecond() * outcome.result.options().seconds())
                        * 1e6),
        LOCKED(", attempts that met a lock", "%", false, outcome -> outcome.lockedPercent);

        private final String title;
        private final String unit;
        private final boolean moreIsBetter;
        private final ToDoubleFunction<Outcome> figure;

        Quantity(String title, String unit, boolean moreIsBetter, ToDoubleFunction<Outcome> figure) {
            this.title = title;
            this.unit = unit;
            this.moreIsBetter = moreIsBetter;
            this.figure = figure;
        }

        /** Returns NaN if the system has no such figure. */
        double of(Outcome outcome) {
            return figure.applyAsDouble(outcome);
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
        return switch (kind) {
            case SETS -> true;
            case GETS, GETS_AND_SETS -> !candidate.hasOnlyWrites();
            case MIXED_WRITES -> candidate.protocol == Protocol.MEMCACHED;
            case TRANSACTIONS, HOT_TRANSACTIONS -> !candidate.hasOnlyWrites() && !(candidate instanceof Memcached);
            case TRANSACTIONS_IN_A_PARTITION -> !candidate.hasOnlyWrites() && candidate instanceof Ringleader;
        };
    }

    /** The load that prepares a system for this load. Similar loads share it. */
    Load warmUp() {
        Kind warm = switch (kind) {
            case SETS, GETS, GETS_AND_SETS -> Kind.GETS_AND_SETS;
            case MIXED_WRITES -> Kind.MIXED_WRITES;
            case TRANSACTIONS, HOT_TRANSACTIONS, TRANSACTIONS_IN_A_PARTITION -> Kind.TRANSACTIONS;
        };
        return of("warm-up", warm, WARM_CONNECTIONS, Math.min(pipeline, WARM_PIPELINE));
    }

    BenchOptions.Builder options(Candidate candidate, double seconds) {
        BenchOptions.Builder options = new BenchOptions.Builder(candidate.protocol, candidate.servers)
                .connections(connections, pipeline)
                .keys(kind == Kind.HOT_TRANSACTIONS ? HOT_KEYS : KEYS)
                .valueBytes(VALUE_BYTES, VALUE_BYTES)
                .getRatio(kind == Kind.GETS ? 1 : kind == Kind.GETS_AND_SETS ? 0.5 : 0)
                .seconds(Math.max(0.5, seconds / 5), seconds);
        return switch (kind) {
            case SETS, GETS, GETS_AND_SETS -> options;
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
