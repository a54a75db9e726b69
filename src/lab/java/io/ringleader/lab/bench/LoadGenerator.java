package io.ringleader.lab.bench;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Runs a load and measures it. The thread that calls {@link #run} waits for the end and reports the progress. There may
 * be only one call at a time.
 */
public final class LoadGenerator {
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** The longest time for a preload. If it takes longer, it has failed. */
    private static final long PRELOAD_MAX_NANOS = 3600 * SECOND_NANOS;

    private static final int PRELOAD_PIPELINE = 32;

    /** Notified of the progress, on the thread that calls {@link #run}. */
    public interface Observer {
        /** Called when the warm-up is over and the measurement begins. */
        default void counting() {}

        /** Called when the measurement is over. */
        default void counted() {}

        /** Called about once a second. */
        default void second(Progress progress) {}
    }

    /**
     * The progress since the last report, which was about a second ago.
     *
     * @param phase {@code preload}, {@code warm-up} or {@code run}
     * @param second seconds since the phase began
     * @param perSecond answers per second, of any kind
     * @param p50Nanos median latency of gets and sets together; 0 before the measurement
     * @param errors number of errors so far; the errors of a preload are counted separately
     */
    public record Progress(String phase, long second, double perSecond, long p50Nanos, long p99Nanos, long errors) {}

    private final BenchOptions options;
    private final Observer observer;
    private final Contents contents;
    private final Workload workload;
    /** Each dialect that draws commands gets another seed. */
    private final AtomicLong nextSeed;

    /** @throws BenchException if an option has an impossible value */
    public LoadGenerator(BenchOptions options, Observer observer) throws BenchException {
        this(options, null, observer);
    }

    /**
     * @param workload null for plain gets and sets. An {@link Application} needs memcached's protocol
     * @throws BenchException if an option has an impossible value
     */
    public LoadGenerator(BenchOptions options, Workload workload, Observer observer) throws BenchException {
        options.check();
        this.workload = workload;
        nextSeed = new AtomicLong(options.seed());
        this.options = options;
        this.observer = observer;
        contents = new Contents(options.valueMinBytes(), options.valueMaxBytes());
    }

    /**
     * @throws IncompletePreload if not all keys could be stored before the measurement
     * @throws BenchException if a server cannot be reached
     */
    public BenchResult run() throws BenchException, InterruptedException {
        if (options.preload()) {
            preload();
        }
        try (Run run = new Run(false)) {
            run.execute((long) (options.warmupSeconds() * SECOND_NANOS), (long) (options.seconds() * SECOND_NANOS));
            return run.result();
        }
    }

    private void preload() throws BenchException, InterruptedException {
        try (Run run = new Run(true)) {
            run.execute(PRELOAD_MAX_NANOS, 0);
            BenchResult result = run.result();
            if (run.errors() > 0 || run.all() < options.keys()) {
                throw new IncompletePreload("only " + (run.all() - run.errors()) + " of " + options.keys()
                        + " keys could be stored beforehand: " + result.texts() + ".");
            }
        }
    }

    private Dialect dialect(int pipeline, boolean preload) {
        if (workload instanceof CommandMix mix) {
            long seed = nextSeed.getAndIncrement();
            return options.protocol() == BenchOptions.Protocol.REDIS
                    ? new RedisMixDialect(mix, contents, options.keys(), preload, seed)
                    : new CommandMixDialect(mix, contents, options.keys(), preload, seed);
        }
        if (workload instanceof Application application && !preload) {
            return new ApplicationDialect(application, contents, options.verify(), options.keys());
        }
        // A request to Redis counts as answered only after the next WAIT. Usually, the generator sends a WAIT after
        // each full pipeline. At a fixed rate or during a preload, it sends a WAIT after each write, because the last
        // pipeline may never become full.
        int waitEvery = preload || options.ratePerSecond() > 0 ? 1 : pipeline;
        WrittenKeys written = new WrittenKeys(options.keys(), options.transactionKeys(), options.partitions());
        return switch (options.protocol()) {
            case MEMCACHED -> {
                // A preload consists of sets only, because replace, append and touch need an item that exists already.
                boolean mixed = options.mixedWrites() && !preload;
                yield new MemcachedDialect(contents, options.verify(), written, mixed);
            }
            case REDIS -> new RedisDialect(contents, options.verify(), written);
            case REDIS_WAIT -> new RedisWaitDialect(contents, options.verify(), written, waitEvery);
            case ETCD -> new EtcdDialect(contents, options.verify(), Connection.slots(pipeline), written);
        };
    }

    /** Sends either the preload, or the warm-up and the measured load. Each run has its own threads and connections. */
    private final class Run implements AutoCloseable {
        private final boolean preload;
        private final List<Tally> tallies = new ArrayList<>();
        private final List<Worker> workers = new ArrayList<>();
        private final List<Selector> selectors = new ArrayList<>();
        private final List<Connection> connections = new ArrayList<>();
        private final Histogram gets = Tally.histogram();
        private final Histogram sets = Tally.histogram();
        private final Histogram lastSecond = Tally.histogram();
        private long beginNanos;
        private long endNanos;
        private long allBefore;
        private long toldNanos;

        Run(boolean preload) {
            this.preload = preload;
        }

        /** The time begins when all clients have connected. Otherwise a short run would mostly measure its own start. */
        void execute(long warmUpNanos, long measuredNanos) throws BenchException, InterruptedException {
            List<List<Connection>> byThread = new ArrayList<>();
            for (int thread = 0; thread < options.threads(); thread++) {
                byThread.add(connect(thread));
            }
            long startNanos = System.nanoTime();
            beginNanos = startNanos + warmUpNanos;
            endNanos = beginNanos + measuredNanos;
            for (int thread = 0; thread < options.threads(); thread++) {
                List<Connection> own = byThread.get(thread);
                tallies.get(thread).measure(beginNanos, endNanos);
                workers.add(new Worker(
                        own, pace(thread, own.size(), startNanos), selectors.get(thread), endNanos, preload));
            }
            List<Thread> threads = new ArrayList<>();
            for (Worker worker : workers) {
                threads.add(Thread.ofPlatform()
                        .daemon()
                        .name("bench-" + threads.size())
                        .start(worker));
            }
            toldNanos = startNanos;
            watch(threads, startNanos);
            for (Worker worker : workers) {
                if (worker.failure() != null) {
                    throw new IllegalStateException("A thread of the load generator failed.", worker.failure());
                }
            }
        }

        private List<Connection> connect(int thread) throws BenchException {
            Tally tally = new Tally();
            Operations operations = preload ? Operations.preload(options, thread) : Operations.mixed(options, thread);
            List<Connection> own = new ArrayList<>();
            int count = share(options.connections(), thread);
            int pipeline = preload ? Math.max(options.pipeline(), PRELOAD_PIPELINE) : options.pipeline();
            Supplier<Dialect> dialects = () -> dialect(pipeline, preload);
            Selector selector = selector();
            for (int i = 0; i < count; i++) {
                // spread the connections of all threads over the servers in turn
                var server = options.servers()
                        .get((thread + i * options.threads())
                                % options.servers().size());
                Connection connection =
                        new Connection(i, server, pipeline, options.valueMaxBytes(), dialects, operations, tally);
                connections.add(connection);
                connection.connect(selector);
                own.add(connection);
            }
            tallies.add(tally);
            return own;
        }

        private Pace pace(int thread, int connections, long startNanos) {
            if (preload) {
                long first = options.keys() - thread + options.threads() - 1;
                return Pace.closed(Math.max(0, first / options.threads()), endNanos);
            }
            if (options.ratePerSecond() == 0) {
                return Pace.closed(Long.MAX_VALUE, endNanos);
            }
            // The rate of a thread is proportional to the number of its connections. The threads begin one after the
            // other, so that they do not all send at the same moments.
            double perConnection = options.ratePerSecond() / options.connections();
            double intervalNanos = SECOND_NANOS / (perConnection * connections);
            long shift = (long) (intervalNanos * thread / options.threads());
            return Pace.open(connections, startNanos + shift, endNanos, intervalNanos);
        }

        private int share(int total, int thread) {
            return Math.ceilDiv(total - thread, options.threads());
        }

        private Selector selector() throws BenchException {
            try {
                Selector selector = Selector.open();
                selectors.add(selector);
                return selector;
            } catch (IOException e) {
                throw new BenchException("no selector can be opened: " + e.getMessage());
            }
        }

        private void watch(List<Thread> threads, long startNanos) throws InterruptedException {
            boolean counting = false;
            boolean counted = preload;
            long nextSecondNanos = startNanos + SECOND_NANOS;
            while (true) {
                long now = System.nanoTime();
                if (!counting && now >= beginNanos) {
                    counting = true;
                    observer.counting();
                }
                if (!counted && now >= endNanos) {
                    counted = true;
                    tell(startNanos, now);
                    observer.counted();
                }
                if (!counted || preload) {
                    if (now >= nextSecondNanos) {
                        nextSecondNanos += SECOND_NANOS;
                        tell(startNanos, now);
                    }
                }
                if (threads.stream().noneMatch(Thread::isAlive)) {
                    return;
                }
                long wakeNanos = counted ? now + SECOND_NANOS / 50 : Math.min(nextSecondNanos, endNanos);
                wakeNanos = counting ? wakeNanos : Math.min(wakeNanos, beginNanos);
                long millis = Math.max(1, (wakeNanos - now) / 1_000_000);
                threads.get(0).join(preload ? Math.min(millis, 100) : millis);
            }
        }

        private void tell(long startNanos, long now) {
            lastSecond.reset();
            drain();
            double seconds = (now - toldNanos) / 1e9;
            long all = all();
            String phase = preload ? "preload" : toldNanos + (now - toldNanos) / 2 < beginNanos ? "warm-up" : "run";
            long from = phase.equals("run") ? beginNanos : startNanos;
            observer.second(new Progress(
                    phase,
                    Math.round((now - from) / 1e9),
                    (all - allBefore) / seconds,
                    lastSecond.getValueAtPercentile(50),
                    lastSecond.getValueAtPercentile(99),
                    errors()));
            allBefore = all;
            toldNanos = now;
        }

        private void drain() {
            for (Tally tally : tallies) {
                tally.drainInto(gets, sets, lastSecond);
            }
        }

        long all() {
            return tallies.stream().mapToLong(Tally::all).sum();
        }

        long errors() {
            return tallies.stream().mapToLong(Tally::errors).sum();
        }

        BenchResult result() {
            drain();
            double seconds = (endNanos - beginNanos) / 1e9;
            long getsInTime = tallies.stream().mapToLong(Tally::getsInTime).sum();
            long setsInTime = tallies.stream().mapToLong(Tally::setsInTime).sum();
            Map<AnswerKind, Long> kinds = new EnumMap<>(AnswerKind.class);
            for (AnswerKind kind : AnswerKind.values()) {
                kinds.put(
                        kind,
                        tallies.stream().mapToLong(tally -> tally.of(kind)).sum());
            }
            Set<String> texts = new TreeSet<>();
            tallies.forEach(tally -> texts.addAll(tally.texts()));
            return new BenchResult(
                    options,
                    Latencies.of(gets, getsInTime, seconds),
                    Latencies.of(sets, setsInTime, seconds),
                    kinds,
                    List.copyOf(texts),
                    workers.stream().mapToLong(Worker::cpuNanos).sum() / 1e9);
        }

        @Override
        public void close() {
            connections.forEach(Connection::close);
            for (Selector selector : selectors) {
                try {
                    selector.close();
                } catch (IOException _) {
                    // no thread uses it any more
                }
            }
        }
    }
}
