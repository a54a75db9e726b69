package io.ringleader.cli.backup;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Outside;
import io.ringleader.loop.Reason;
import io.ringleader.store.command.TransactionCommands;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One attempt to let the replicas of all partitions capture their items: each replica remembers its items as they are, and
 * sends them later. {@code TransactionHolds} explains why the captures fit together.
 */
final class Captures {
    private static final int TIMEOUT_MILLIS = 2_000;

    /**
     * How long {@link #takeUnderHold} waits until the followers have captured their partitions. Before that, a follower must apply
     * the hold. It learns only from the next heartbeat that the hold is committed.
     */
    private static final long FOLLOWERS_NANOS = 300_000_000L;

    private record Replica(int partition, NodeTarget node, boolean leads) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** By partition: the replicas that send it. The leader is the first, unless it is missing or late. */
    final List<Deque<Source>> sources = new ArrayList<>();

    private final List<Replica> replicas = new ArrayList<>();
    /** The nodes that have not answered in time. A hung node would otherwise cost one timeout for each of its replicas. */
    private final Set<NodeTarget> silent = new HashSet<>();

    private final Outside outside;
    private final Optional<String> login;
    private final String kind;
    private final int openMillis;
    /**
     * Each attempt has another number. Suppose a follower lags behind: it knows the hold of the previous attempt, but lacks all
     * later writes. If both holds had the same number, the backup would read old items from this follower.
     */
    private final int holder;

    /**
     * Finds the replicas on those nodes that are up. A partition may have no leader among them. Suppose node 4 was
     * removed from the ring. It leads its partitions until other nodes have copied them. But the ring and the new
     * configuration file do not name node 4 any more, so this command does not ask it.
     *
     * @param kind the last word of the request for a partition
     * @param openMillis how long a replica may take to accept this request. A node whose disk hangs may never accept it
     */
    Captures(Members members, Members.Found cluster, List<NodeReport> reports, String kind, int openMillis) {
        outside = members.outside();
        login = members.login();
        this.kind = kind;
        this.openMillis = openMillis;
        holder = outside.random().nextInt(1, TransactionCommands.BACKUPS_END);
        Leaders leaders = new Leaders(reports);
        for (int each = 0; each < cluster.ring().partitions(); each++) {
            int partition = each;
            int leader = leaders.of(partition).node();
            sources.add(new ArrayDeque<>());
            cluster.nodes().stream()
                    .filter(node -> reports.stream()
                            .filter(report -> report.id() == leader || !report.doesDiskHang())
                            .anyMatch(report -> report.id() == node.id() && report.hasReplica(partition)))
                    .forEach(node -> replicas.add(new Replica(partition, node, node.id() == leader)));
        }
    }

    /**
     * Captures one moment of the whole cluster. The replicas get their requests first, and capture when they apply the hold of
     * writes. So no client waits for this command, or for a follower.
     *
     * @param gateways the first node passes the holds on to all partitions
     */
    void takeAtOneMoment(List<NodeTarget> gateways, int heldMillis) throws IOException {
        openLeaders("backup await ");
        followers().forEach(follower -> tryOpen(follower, "backup await "));
        requireAllPartitions();
        String reply;
        try (NodeConnection gateway = connect(gateways.get(0))) {
            reply = gateway.ask("backup moment " + holder + " " + heldMillis);
        } catch (IOException e) {
            endHold(holder, gateways.subList(1, gateways.size()));
            throw e;
        }
        requireOk(reply);
        for (Deque<Source> ofPartition : sources) {
            putQuietLast(ofPartition);
            awaitFirst(ofPartition);
        }
    }

    /**
     * Lets a replica that has captured its partition go first. Suppose a leader was cut off from its followers just before the hold:
     * it never captures, and the backup would wait a long timeout for each of its partitions.
     */
    private void putQuietLast(Deque<Source> ofPartition) {
        for (int left = ofPartition.size(); left > 0; left--) {
            Source first = ofPartition.peek();
            if (!first.isQuiet(silent.contains(first.node) ? 1 : TIMEOUT_MILLIS)) {
                return;
            }
            silent.add(first.node);
            ofPartition.add(ofPartition.poll());
        }
    }

    private static void awaitFirst(Deque<Source> ofPartition) throws IOException {
        while (true) {
            try {
                ofPartition.peek().awaitHeader();
                return;
            } catch (Source.LostException e) {
                ofPartition.poll().close();
                if (ofPartition.isEmpty()) {
                    throw e;
                }
            }
        }
    }

    /**
     * Captures one replica after the other, while only transactions are held. The captures have either all writes of a
     * transaction or none, but plain writes go on between them.
     *
     * <p>The first hold keeps transactions out, and the second hold shows which replicas are up to date. One hold cannot do both,
     * because the gateway sends it again while a transaction is prepared. Suppose the hold expires in between, and another
     * transaction commits: a replica that was cut off would have the hold, but lack this transaction.
     *
     * @param gateways see {@link #takeAtOneMoment}
     */
    void takeUnderHold(List<NodeTarget> gateways, int heldMillis) throws IOException, InterruptedException {
        int firstHolder = holder % (TransactionCommands.BACKUPS_END - 1) + 1;
        whileHeld(gateways, firstHolder, heldMillis, () -> whileHeld(gateways, holder, heldMillis, this::openAll));
    }

    /** Each hold has its own connection, because a node releases only the last hold of a connection that breaks. */
    private void whileHeld(List<NodeTarget> gateways, int by, int heldMillis, Work work)
            throws IOException, InterruptedException {
        String reply;
        String ended;
        try (NodeConnection gateway = connect(gateways.get(0))) {
            reply = gateway.ask("backup hold " + by + " " + heldMillis);
            if (reply.equals("OK")) {
                reply = outcomeOf(work);
            }
            // end the hold even if a partition could not be captured, because new transactions wait until the hold ends
            ended = gateway.ask("backup hold " + by + " 0");
        } catch (IOException e) {
            endHold(by, gateways.subList(1, gateways.size()));
            throw e;
        }
        requireOk(reply);
        requireOk(ended);
    }

    /** Returns OK, or the reason why the work has failed. */
    private static String outcomeOf(Work work) throws InterruptedException {
        try {
            work.run();
            return "OK";
        } catch (IOException e) {
            return Reason.of(e);
        }
    }

    /** @throws IOException if a leader or a whole partition is missing */
    private void openAll() throws IOException, InterruptedException {
        openLeaders("backup ");
        List<Replica> missing = new ArrayList<>(followers());
        long beganNanos = outside.monotonicNanos();
        missing.removeIf(follower -> tryOpen(follower, "backup "));
        while (!missing.isEmpty() && outside.monotonicNanos() - beganNanos < FOLLOWERS_NANOS) {
            outside.sleep(FOLLOWERS_NANOS / 30 / 1_000_000);
            missing.removeIf(follower -> tryOpen(follower, "backup "));
        }
        requireAllPartitions();
    }

    private static void requireOk(String reply) throws IOException {
        if (!reply.equals("OK")) {
            throw new IOException(reply);
        }
    }

    /** Ends the hold of a lost node through another node. Otherwise transactions would fail until its time is over. */
    private void endHold(int by, List<NodeTarget> others) {
        for (NodeTarget node : others) {
            try (NodeConnection connection = new NodeConnection(node, login, TIMEOUT_MILLIS)) {
                connection.ask("backup hold " + by + " 0");
                return;
            } catch (IOException _) {
                // try the next node
            }
        }
    }

    private void openLeaders(String verb) throws IOException {
        for (Replica replica : replicas) {
            if (replica.leads()) {
                open(replica, verb);
            }
        }
    }

    /** The backup needs a follower only if the leader is lost, or is not among the nodes that this command knows. */
    private List<Replica> followers() {
        return replicas.stream().filter(replica -> !replica.leads()).toList();
    }

    private boolean tryOpen(Replica follower, String verb) {
        try {
            open(follower, verb);
            return true;
        } catch (IOException _) {
            return false; // the follower has not applied the hold yet, or is lost
        }
    }

    /** Sends the replica its request, and adds it to the {@link #sources}. */
    private void open(Replica replica, String verb) throws IOException {
        NodeTarget node = replica.node();
        if (silent.contains(node)) {
            throw new IOException(node.name() + " does not answer");
        }
        NodeConnection connection = null;
        try {
            connection = connect(node);
            Source source = new Source(replica.partition(), node, connection);
            source.open(verb + replica.partition() + " " + holder + " " + kind, openMillis);
            sources.get(replica.partition()).add(source);
        } catch (IOException e) {
            if (e instanceof SocketTimeoutException) {
                silent.add(node);
            }
            NodeConnection.closeQuietly(connection);
            throw silent.contains(node) ? new IOException(node.name() + " does not answer", e) : e;
        }
    }

    private NodeConnection connect(NodeTarget node) throws IOException {
        return new NodeConnection(node, login, NodeConnection.LONG_TIMEOUT_MILLIS);
    }

    private void requireAllPartitions() throws IOException {
        for (int partition = 0; partition < sources.size(); partition++) {
            if (sources.get(partition).isEmpty()) {
                throw new IOException(
                        "partition " + partition + " can be read on no node of the ring. If the ring has just"
                                + " changed, use the former configuration file, or try again when the data has moved");
            }
        }
    }

    void close() {
        sources.forEach(ofPartition -> ofPartition.forEach(Source::close));
    }
}
