package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.SimCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Clients that use all commands, and a history of all commands and answers. At the end, the workload reads every key at
 * every node. Then the whole history must be linearizable. This means that each acknowledged write took effect once,
 * and that every later read has seen it.
 *
 * <p><b>Early expiry.</b> While there are faults, all clocks of a machine may run too fast or jump, even the monotonic
 * clock. An item may expire early only by {@linkplain SimCluster#gainedNanos what the clocks have gained} during its life.
 */
public final class MixedWorkload implements Clients {
    /** The name under which {@link Coverage} counts the keys whose histories were checked. */
    public static final String KEYS_JUDGED = "workload: keys judged";

    /** The name under which {@link Coverage} counts the keys whose histories were too long to decide. */
    public static final String KEYS_UNDECIDED = "workload: keys given up undecided";

    private static final int BINARY_CLIENT_ONE_IN = 4;
    private static final int PAUSES_MAX = 10;
    private static final double MILLIS_PER_SECOND = 1_000;

    final SimCluster cluster;
    final Coverage coverage;
    final Mix mix;
    final Random random;
    final Draw draw;
    private final Keys keys;
    private final Requests requests;
    private final BinaryRequests binary;
    final Journal journal;
    private final Judgement judgement;
    private final List<Client> clients = new ArrayList<>();
    /** Whether a store may refuse a write because its memory is full. A set with {@code noreply} then removes its item. */
    boolean mayLackMemory;

    private int flushes;
    private boolean stopped;

    /**
     * @param ears usually {@link Ears#GOOD}. A test may change answers here, to show that the checker finds wrong
     *     answers
     */
    public MixedWorkload(SimCluster cluster, Mix mix, Coverage coverage, Ears ears) {
        this.cluster = cluster;
        this.mix = mix;
        this.coverage = coverage;
        random = new Random(cluster.world().random().nextLong());
        draw = new Draw(random, mix, () -> MachineClock.WALL_ORIGIN_MILLIS + cluster.nowMillis());
        keys = new Keys(random, cluster.config().ringRecord(), mix.keys());
        requests = new Requests(draw, keys);
        binary = new BinaryRequests(draw);
        journal = new Journal(cluster.world(), coverage, ears);
        judgement = new Judgement(cluster, mix, coverage);
        for (int i = 0; i < mix.clients(); i++) {
            int home = random.nextBoolean() ? cluster.anyNode(random) : 0;
            clients.add(new Client(this, i, home, draw.oneIn(BINARY_CLIENT_ONE_IN) ? Dialect.BINARY : Dialect.TEXT));
        }
    }

    WholeTransactions notifyOfFlushes(WholeTransactions listener) {
        journal.notifyOfFlushes(listener);
        return listener;
    }

    /** Returns the situations that must occur at least once in a suite of runs. */
    public static List<String> expectedCoverage() {
        List<String> expected = Journal.expectedCoverage();
        expected.add(Client.RETRIED);
        expected.add(Client.CUT_SHORT);
        return expected;
    }

    @Override
    public void start(int tempo) {
        clients.forEach(Client::begin);
        for (int i = 0; i < mix.flushes(); i++) {
            cluster.world().after(random.nextInt(mix.flushSpanMillis()), () -> flushes++);
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isAnswered() {
        return clients.stream().allMatch(Client::isAnswered);
    }

    public History history() {
        return journal.history();
    }

    public Optional<Verdict> verdict() {
        return judgement.verdict();
    }

    /** After the reads at the last node, judges the whole history. */
    @Override
    public void verify(int node) {
        new FinalReads(cluster, mix, journal, keys.all(), clients.size()).readAll(node);
        if (node == Collections.max(cluster.nodes())) {
            judgement.judge(journal.history(), keys.all());
        }
    }

    // ---- for its clients

    boolean isStopped() {
        return stopped;
    }

    /**
     * Returns whether the clients may send more commands. The number of commands is limited, because the checker must
     * judge all of them.
     */
    boolean mayAsk() {
        return journal.operations() < mix.commandsMax();
    }

    /**
     * Returns how long a client pauses after it has sent this many commands. Because of these pauses, all clients
     * together send commands at the rate in the {@link Mix}.
     */
    long pauseMillis(int commands) {
        double meanMillis = (commands + 1) * mix.clients() * MILLIS_PER_SECOND / mix.commandsPerSecond();
        return 1 + (long) (Math.min(PAUSES_MAX, -Math.log(1 - random.nextDouble())) * meanMillis);
    }

    /** Returns the next request; null if no key was found for it. */
    ClientRequest next(Dialect dialect) {
        if (flushes > 0) {
            flushes--;
            keys.all().forEach(Key::mayBeFlushed);
            return dialect == Dialect.TEXT ? requests.flush() : binary.flush();
        }
        Key flushed = keys.flushed();
        Key key = flushed != null && draw.oneIn(4) ? flushed : keys.pick();
        if (key == null) {
            return null;
        }
        return dialect == Dialect.TEXT ? requests.next(key) : binary.next(key);
    }

    ClientRequest nothing(Dialect dialect) {
        return dialect == Dialect.TEXT ? requests.nothing() : binary.nothing();
    }
}
