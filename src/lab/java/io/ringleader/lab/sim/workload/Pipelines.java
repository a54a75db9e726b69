package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Workload;
import io.ringleader.store.StoreCounters;
import io.ringleader.store.StoreCounters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Adds clients to another workload. Some of the new clients send many commands without waiting for the answers, and
 * check that these commands take effect in order, even in different partitions. Other new clients change several keys
 * by transactions. The other workload cannot check the order or the transactions, because it judges the history of each
 * key separately.
 *
 * <p>If the clients of the other workload sometimes flush all keys, use {@link #besideFlushes} instead of the
 * constructor.
 */
public final class Pipelines implements Workload {
    static final String TURN = "pipelines: the holder of a lock found what the one before had written";
    static final String ROW = "pipelines: a row of changes was read from its end";
    static final String TRANSACTION = "transactions: one over several keys was done";
    static final String BESIDE = "transactions: something on one of their keys was done beside them";
    static final String REFUSED = "transactions: one was refused";
    static final String UNKNOWN = "transactions: one had an unknown outcome";
    static final String SENT_AGAIN = "transactions: one was sent again and found done, or was done then";
    static final String TRANSFER = "bank: a transfer was done";
    static final String AUDIT = "bank: all accounts were seen at one moment";
    static final String SEEN = "transactions: several keys were read at one moment";
    static final String SEEN_BESIDE = "transactions: several keys were read at one moment while one changed them";
    static final String ENDED = "times to live: an item ended when it should";
    static final String BACKUP = "backup: one was made while the cluster served";
    static final String RESTORE = "backup: one was restored in a new cluster";
    static final String NO_ROOM = "bank: there was no room for what went with a transfer";

    /**
     * A transaction reached a partition only after another node had asked for the outcome of this transaction. Like
     * {@link #NO_ROOM}, this is too rare to occur in every suite of runs.
     */
    private static final String LATE = "transactions: a part came after others had asked for the outcome";

    /**
     * Situations that the nodes count themselves, and the counter for each of them. In these texts, a run is a group of
     * commands from one client's pipeline that take effect together, see {@code RunExecutor}.
     */
    private static final Map<String, Counter> COUNTED = Map.of(
            "transactions: one met the lock of another",
            Counter.TRANSACTIONS_BUSY,
            "transactions: a plain command met a lock",
            Counter.WAITS_FOR_LOCKS,
            "transactions: a participant dropped what it had agreed to",
            Counter.TRANSACTIONS_ABORTED,
            "transactions: one was committed after others had asked for its outcome",
            Counter.TRANSACTIONS_COMMITTED_BY_OTHERS,
            "transactions: one was aborted after others had asked for its outcome",
            Counter.TRANSACTIONS_ABORTED_BY_OTHERS,
            "transactions: a coordinator could not take back what others had been told",
            Counter.TRANSACTIONS_PINNED,
            LATE,
            Counter.TRANSACTIONS_LATE,
            "transactions: a snapshot with locks was loaded",
            Counter.TRANSACTIONS_RESTORED,
            "pipelines: commands for several partitions took effect together",
            Counter.RUNS,
            "pipelines: a partition could not take all commands of a run",
            Counter.RUNS_CUT);

    private static final long LOOK_MILLIS = 50;

    private final SimCluster cluster;
    private final Workload others;
    private final Coverage coverage;
    private final List<SideClients> clients = new ArrayList<>();
    private boolean over;

    private Pipelines(SimCluster cluster, Workload others, Coverage coverage) {
        this.cluster = cluster;
        this.others = others;
        this.coverage = coverage;
    }

    /**
     * Adds {@link WholeTransactions} to a workload whose clients sometimes flush all keys. Leaves out the other clients
     * that the constructor adds, such as {@link Accounts}, because they would report flushed items as lost.
     */
    public static Workload besideFlushes(SimCluster cluster, MixedWorkload others, Coverage coverage) {
        Pipelines pipelines = new Pipelines(cluster, others, coverage);
        Random random = new Random(cluster.world().random().nextLong());
        WholeTransactions transactions = new WholeTransactions(cluster, random, coverage, true);
        pipelines.clients.add(transactions);
        others.notifyOfFlushes(transactions);
        return pipelines;
    }

    /** Adds all clients except {@link Backups}, which make the transactions of other clients wait for seconds. */
    public static Workload withoutBackups(SimCluster cluster, Workload others, Coverage coverage) {
        Pipelines pipelines = new Pipelines(cluster, others, coverage, 0);
        pipelines.clients.removeIf(Backups.class::isInstance);
        return pipelines;
    }

    /**
     * @param fillingBytes the size of the largest values with which clients fill the memory, so that nodes may refuse
     *     writes; 0 if clients write only small values
     */
    public Pipelines(SimCluster cluster, Workload others, Coverage coverage, int fillingBytes) {
        this(cluster, others, coverage);
        Random random = new Random(cluster.world().random().nextLong());
        if (fillingBytes == 0) {
            clients.add(new LockTurns(cluster, random, coverage));
            clients.add(new OrderedWrites(cluster, random, coverage));
        }
        clients.add(new SharedLists(cluster, random, coverage));
        Accounts accounts = new Accounts(cluster, random, coverage, fillingBytes);
        WholeTransactions transactions = new WholeTransactions(cluster, random, coverage, false);
        PartitionAges ages = new PartitionAges(cluster);
        clients.add(accounts);
        clients.add(transactions);
        clients.add(new Lifetimes(cluster, random, coverage, ages));
        clients.add(new LibraryClients(cluster, random));
        clients.add(new Backups(cluster, random, coverage, ages, List.of(accounts, transactions)));
    }

    /** Returns the situations that must occur at least once in a suite of runs. */
    public static List<String> expectedCoverage() {
        List<String> expected = new ArrayList<>(List.of(
                TURN,
                ROW,
                TRANSACTION,
                BESIDE,
                REFUSED,
                UNKNOWN,
                SENT_AGAIN,
                TRANSFER,
                AUDIT,
                SEEN,
                SEEN_BESIDE,
                ENDED));
        expected.addAll(COUNTED.keySet());
        expected.remove(LATE);
        return expected;
    }

    @Override
    public void start() {
        others.start();
        clients.forEach(SideClients::start);
        look();
    }

    private void look() {
        for (int node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                StoreCounters counters = cluster.node(node).counters();
                COUNTED.forEach((what, counter) -> {
                    if (counters.get(counter) > 0) {
                        coverage.saw(what);
                    }
                });
            }
        }
        if (!over) {
            cluster.world().after(LOOK_MILLIS, this::look);
        }
    }

    @Override
    public void stop() {
        others.stop();
        clients.forEach(SideClients::stop);
    }

    @Override
    public boolean isAnswered() {
        return others.isAnswered() && clients.stream().allMatch(SideClients::isAnswered);
    }

    @Override
    public String outstanding() {
        List<String> waiting = clients.stream()
                .filter(each -> !each.isAnswered())
                .map(each -> each.getClass().getSimpleName())
                .toList();
        return others.outstanding() + (waiting.isEmpty() ? "" : " and to some of the clients " + waiting);
    }

    @Override
    public void verify() {
        over = true;
        others.verify();
        for (int node : cluster.nodes()) {
            clients.forEach(each -> each.verify(node));
        }
    }

    @Override
    public long acknowledged() {
        return others.acknowledged();
    }

    @Override
    public History history() {
        return others.history();
    }

    @Override
    public Optional<Verdict> verdict() {
        return others.verdict();
    }
}
