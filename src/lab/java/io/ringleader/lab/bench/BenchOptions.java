package io.ringleader.lab.bench;

import io.ringleader.ring.Ring;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * A load: which requests the generator sends, how many, and to which servers.
 *
 * @param protocol the protocol of the servers
 * @param servers the addresses of the servers, at least one. The connections are spread over them in turn
 * @param connections number of connections of all threads together
 * @param pipeline how many requests of one connection may be unanswered at the same time
 * @param threads number of threads that send requests
 * @param keys how many different keys there are
 * @param distribution how often each key is used
 * @param valueMinBytes shortest length of a value. Each value has a random length between this and
 *     {@code valueMaxBytes}
 * @param valueMaxBytes longest length of a value
 * @param getRatio the fraction of the requests that are gets: 0 for sets only, 1 for gets only
 * @param warmupSeconds time before the measurement, with the same load
 * @param seconds length of the measurement
 * @param ratePerSecond requests per second of all connections together. With 0, each request is sent as soon as an
 *     earlier request is answered
 * @param preload whether every key is set once before the warm-up
 * @param verify whether the generator checks that the values in answers are the values that it has stored
 * @param seed the seed for the random choice of keys and lengths
 * @param transactionKeys number of keys that each write changes in one transaction; 1 for writes without transactions
 * @param partitions 0 if a transaction may change keys of several partitions. Otherwise, each transaction changes keys
 *     of one partition only, and this is the number of partitions of the cluster
 * @param mixedWrites whether the writes alternate between set, replace, append and touch
 */
public record BenchOptions(
        Protocol protocol,
        List<SocketAddress> servers,
        int connections,
        int pipeline,
        int threads,
        long keys,
        Distribution distribution,
        int valueMinBytes,
        int valueMaxBytes,
        double getRatio,
        double warmupSeconds,
        double seconds,
        double ratePerSecond,
        boolean preload,
        boolean verify,
        long seed,
        int transactionKeys,
        int partitions,
        boolean mixedWrites) {

    /** The longest value that a load may have, which is the default limit of memcached. */
    public static final int VALUE_MAX_BYTES = 1 << 20;

    private static final int CONNECTIONS_MAX = 20_000;
    private static final int PIPELINE_MAX = 4096;
    private static final int TRANSACTION_KEYS_MAX = 100;

    /** The protocol of the servers. */
    public enum Protocol {
        /** memcached's text protocol. */
        MEMCACHED,
        /** RESP 2. */
        REDIS,
        /** RESP 2 with {@code WAIT 1}: a write counts as answered only when a replica has acknowledged it. */
        REDIS_WAIT,
        /** The gRPC service KV of etcd's API 3. */
        ETCD;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** How often each key is used. */
    public enum Distribution {
        /** Each key equally often. */
        UNIFORM,
        /**
         * A few keys are used very often. The r-th most frequent key is used in proportion to 1 / r^0.99, as in YCSB.
         */
        ZIPFIAN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws BenchException if a value is not possible; the message names the option of the command line */
    public void check() throws BenchException {
        require(!servers.isEmpty(), "--servers names none; write host:port, and more with commas between.");
        for (SocketAddress server : servers) {
            if (server instanceof InetSocketAddress tcp) {
                require(!tcp.isUnresolved(), "the host of --servers " + tcp.getHostString() + " is not known.");
            }
        }
        between("--connections", connections, 1, CONNECTIONS_MAX);
        between("--pipeline", pipeline, 1, PIPELINE_MAX);
        require(
                threads >= 1 && threads <= connections,
                "--threads is " + threads + " but must be 1 to the number of connections, " + connections + ".");
        between("--keys", keys, 1, Contents.KEYS_MAX);
        between("--one-of-partitions", partitions, 0, Ring.MAX_PARTITIONS);
        between("--transactions", transactionKeys, 1, Math.min(keys, TRANSACTION_KEYS_MAX));
        int valueMax = protocol == Protocol.ETCD ? EtcdDialect.VALUE_MAX_BYTES : VALUE_MAX_BYTES;
        between("--value-bytes", valueMinBytes, 0, valueMax);
        between("--value-bytes", valueMaxBytes, valueMinBytes, valueMax);
        require(
                protocol != Protocol.ETCD || transactionKeys * (valueMaxBytes + 64L) <= 16_000,
                "--transactions with etcd may not have more than 16,000 bytes in one.");
        require(
                !mixedWrites || (protocol == Protocol.MEMCACHED && transactionKeys == 1),
                "--mixed-writes is for plain writes in the protocol memcached only.");
        require(getRatio >= 0 && getRatio <= 1, "--get-ratio is " + getRatio + " but must be 0 to 1.");
        require(warmupSeconds >= 0, "--warmup-seconds is " + warmupSeconds + " but must not be negative.");
        require(seconds > 0, "--seconds is " + seconds + " but must be more than 0.");
        require(ratePerSecond >= 0, "--rate is " + ratePerSecond + " but must not be negative.");
    }

    private static void between(String option, long value, long min, long max) throws BenchException {
        require(value >= min && value <= max, option + " is " + value + " but must be " + min + " to " + max + ".");
    }

    private static void require(boolean holds, String message) throws BenchException {
        if (!holds) {
            throw new BenchException(message);
        }
    }

    /** The command that runs this load again. */
    public String asCommand() {
        StringJoiner text = new StringJoiner(" ", "bin/ringleader bench ", "");
        if (protocol != Protocol.MEMCACHED) {
            text.add("--protocol " + protocol);
        }
        text.add(servers.stream().map(Connection::text).collect(Collectors.joining(",", "--servers ", "")));
        text.add("--connections " + connections + " --pipeline " + pipeline);
        text.add("--threads " + threads + " --keys " + keys + " --distribution " + distribution);
        text.add("--value-bytes " + valueMinBytes + (valueMaxBytes == valueMinBytes ? "" : "-" + valueMaxBytes));
        text.add("--get-ratio " + getRatio + " --warmup-seconds " + warmupSeconds + " --seconds " + seconds);
        if (ratePerSecond > 0) {
            text.add("--rate " + Math.round(ratePerSecond));
        }
        if (transactionKeys > 1) {
            text.add("--transactions " + transactionKeys);
        }
        if (partitions > 0) {
            text.add("--one-of-partitions " + partitions);
        }
        if (mixedWrites) {
            text.add("--mixed-writes");
        }
        return text + (preload ? " --preload" : "") + (verify ? " --verify" : "");
    }

    /**
     * Builds a load. By default, one connection sends gets and sets, without a warm-up, and waits for each answer
     * before it sends the next request.
     */
    public static final class Builder {
        private final Protocol protocol;
        private final List<? extends SocketAddress> servers;
        private int connections = 1;
        private int pipeline = 1;
        private int threads = 1;
        private long keys = 100_000;
        private Distribution distribution = Distribution.UNIFORM;
        private int valueMinBytes = 100;
        private int valueMaxBytes = 100;
        private double getRatio = 0.9;
        private double warmupSeconds;
        private double seconds = 1;
        private double ratePerSecond;
        private boolean preload;
        private boolean verify = true;
        private long seed = 1;
        private int transactionKeys = 1;
        private int partitions;
        private boolean mixedWrites;

        public Builder(Protocol protocol, List<? extends SocketAddress> servers) {
            this.protocol = protocol;
            this.servers = servers;
        }

        public Builder connections(int count, int requestsInEach) {
            connections = count;
            pipeline = requestsInEach;
            return this;
        }

        public Builder threads(int count) {
            threads = count;
            return this;
        }

        public Builder keys(long count) {
            keys = count;
            return this;
        }

        public Builder keys(long count, Distribution use) {
            distribution = use;
            return keys(count);
        }

        public Builder valueBytes(int min, int max) {
            valueMinBytes = min;
            valueMaxBytes = max;
            return this;
        }

        public Builder getRatio(double ratio) {
            getRatio = ratio;
            return this;
        }

        public Builder seconds(double warmup, double measured) {
            warmupSeconds = warmup;
            seconds = measured;
            return this;
        }

        public Builder ratePerSecond(double rate) {
            ratePerSecond = rate;
            return this;
        }

        public Builder preload(boolean wanted) {
            preload = wanted;
            return this;
        }

        public Builder verify(boolean wanted) {
            verify = wanted;
            return this;
        }

        public Builder seed(long number) {
            seed = number;
            return this;
        }

        /** @param ofPartitions see {@link BenchOptions#partitions} */
        public Builder transactions(int keysInEach, int ofPartitions) {
            transactionKeys = keysInEach;
            partitions = ofPartitions;
            return this;
        }

        public Builder mixedWrites(boolean wanted) {
            mixedWrites = wanted;
            return this;
        }

        public BenchOptions build() {
            return new BenchOptions(
                    protocol,
                    List.copyOf(servers),
                    connections,
                    pipeline,
                    threads,
                    keys,
                    distribution,
                    valueMinBytes,
                    valueMaxBytes,
                    getRatio,
                    warmupSeconds,
                    seconds,
                    ratePerSecond,
                    preload,
                    verify,
                    seed,
                    transactionKeys,
                    partitions,
                    mixedWrites);
        }
    }
}
