package io.ringleader.cli.backup;

import io.ringleader.backup.BackupReader;
import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.AnyNode;
import io.ringleader.cli.client.CasGap;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Outside;
import io.ringleader.cli.client.Patience;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.ProgressBar;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Stores the items of one backup in a running cluster, as a client does. This class is not thread-safe. */
public final class Restoration {
    /** How long to keep trying while no node accepts the items. An election takes a second or two. */
    private static final long MAX_WAIT_NANOS = 60_000_000_000L;

    /**
     * After these replies, the command tries again, because the problem may be over soon. For example, a partition may
     * have no leader for a moment.
     */
    private static final Pattern TRANSIENT = Pattern.compile(
            "SERVER_ERROR (not applied(?!: some nodes run release)|outcome unknown|this node|too many open)");

    /** The command sends at most this many bytes, and this many items, before it reads the replies. */
    private static final long WINDOW_BYTES = 1 << 20;

    private static final int WINDOW_ITEMS = 10_000;
    private static final int FIRST_PIECE_ITEMS = 256;
    /** After a success, the next piece is larger by 1 / GROWTH_SHARE. */
    private static final int GROWTH_SHARE = 8;

    /**
     * What has happened to the items of a backup.
     *
     * @param kept items whose key had an item in the cluster
     */
    public record Counts(long stored, long expired, long kept) {
        Counts plus(Counts more) {
            return new Counts(stored + more.stored, expired + more.expired, kept + more.kept);
        }

        long all() {
            return stored + expired + kept;
        }
    }

    private final Members members;
    private final Outside outside;
    private final String origin;
    private final boolean keepsExisting;
    private final PrintWriter terminal;
    private final AnyNode cluster;
    /** Whether a node has given a reply after which it is useless to try again. */
    private boolean isRefused;
    /** Whether this reply was "out of memory". */
    private boolean isFull;
    /** Items that no node has acknowledged yet. */
    private final List<ItemRecord> window = new ArrayList<>();

    private long windowBytes;
    /** How many items of the window the command sends at once. */
    private int pieceItems = FIRST_PIECE_ITEMS;

    /** How many of the first items of the window a failed attempt may have stored. */
    private int unsureItems;

    private Footprint footprint;
    private String name;
    private List<NodeTarget> nodes;
    /** The command that empties the cluster. */
    private String flush = "flush_all";

    private Counts counts = new Counts(0, 0, 0);

    /**
     * @param origin where the addresses come from, for messages
     * @param keepsExisting whether to store only items whose keys the cluster lacks. Otherwise the cluster must be
     *     empty
     */
    public Restoration(Members members, String origin, boolean keepsExisting, PrintWriter terminal) {
        outside = members.outside();
        this.members = members;
        this.origin = origin;
        this.keepsExisting = keepsExisting;
        this.terminal = terminal;
        cluster = new AnyNode(this::servingNode, members.login(), outside);
    }

    /** Checks every byte of the backup, and adds up the memory that its items need. */
    public Summary verify(InputStream backup) throws IOException {
        footprint = Footprint.at(ask(members.given()), outside.wallMillis());
        return BackupReader.read(backup, footprint::add);
    }

    /** Returns whether the nodes could connect to the nodes of a cluster with this name. */
    boolean mayMeet(String oldName) {
        if (members.name().isPresent()) {
            return members.name().get().equals(oldName);
        }
        Members.Found found = find();
        return found.name().equals(oldName) && found.ring().nodes().size() > 1;
    }

    /**
     * @param summary the result of {@link #verify} for the same backup
     * @throws IOException if the backup cannot be read
     * @throws CommandFailedException if the cluster does not take the items
     */
    public Counts run(Summary summary, InputStream backup) throws IOException {
        if (members.name().isPresent()) {
            name = members.name().get();
            nodes = members.given();
        } else {
            Members.Found found = find();
            name = found.name();
            nodes = found.nodes();
        }
        requireSuitable();
        try (cluster) {
            ProgressBar progress = new ProgressBar("restore");
            long casAbove = CasGap.above(summary.lastCas(), outside.random());
            exchange(connection -> require("OK", connection.ask("backup raise " + casAbove)));
            BackupReader.read(backup, item -> {
                window.add(item);
                windowBytes += item.key().length + item.value().length;
                if (windowBytes >= WINDOW_BYTES || window.size() == WINDOW_ITEMS) {
                    storeWindow();
                    progress.show(counts.all(), summary.items(), counts.stored);
                }
            });
            storeWindow();
            progress.show(summary.items(), summary.items(), counts.stored);
            return counts;
        }
    }

    private Members.Found find() {
        try {
            return members.find();
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    private List<NodeReport> ask(List<NodeTarget> nodes) {
        try {
            return Patience.FOR_QUORUMS.ask(nodes, members);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    /**
     * Asks all nodes for their statistics.
     *
     * @throws CommandFailedException if a node belongs to another cluster. Suppose the file is a copy with a new
     *     {@code cluster.name}, but still has the addresses of the old cluster. Then the restore must not write there
     */
    private List<NodeReport> reports() {
        List<NodeReport> reports = ask(nodes);
        for (NodeReport report : reports) {
            String found = report.settings().clusterName();
            if (report.isUp() && !found.equals(name)) {
                throw new CommandFailedException("the node at " + report.address() + " belongs to the cluster "
                        + found + ", but " + origin + " describes the cluster " + name
                        + ". Correct the addresses in this file.");
            }
        }
        Members.requireOneCluster(reports);
        return reports;
    }

    /** Checks that the cluster serves, has enough memory, and has no items unless they are to be kept. */
    private void requireSuitable() {
        List<NodeReport> reports = reports();
        if (NodeTarget.serving(nodes, reports).isEmpty()) {
            throw new CommandFailedException("no node of " + origin + " serves. Start the new cluster first.");
        }
        footprint.requireRoom(reports);
        if (reports.stream().anyMatch(report -> report.settings().limitsFlushAll())) {
            flush = "\"backup flush\"";
        }
        for (NodeReport report : reports) {
            if (!keepsExisting && report.general().items() != 0) {
                throw new CommandFailedException("node " + report.id()
                        + " has items already, and a restore would mix them with those of the backup. If another restore"
                        + " is running, wait for its end. To store only the items that the cluster lacks, add"
                        + " --keep-existing. That loses the backup's value of each key that a client has written since,"
                        + " such as a counter that has begun again. Otherwise stop the applications or their proxies,"
                        + " and restore into an empty cluster. " + remedy());
            }
        }
        footprint.warnings(reports).forEach(terminal::println);
    }

    private String remedy() {
        return flush + ", sent to one of its nodes, deletes all data of the cluster " + name + ".";
    }

    /**
     * Stores the items of {@link #window}, piece by piece. If a node fails meanwhile, the items of the piece are sent
     * again. This does no harm, because an item is stored only if its key has none.
     */
    private void storeWindow() {
        while (!window.isEmpty()) {
            counts = counts.plus(exchange(this::storePiece));
        }
        windowBytes = 0;
    }

    /**
     * Stores the first items of the window. A failure halves the size of the next piece, and a success raises it a
     * little. Suppose a slow cluster cannot store a whole window within its command timeout: otherwise every attempt
     * would fail.
     */
    private Counts storePiece(NodeConnection node) throws IOException {
        List<ItemRecord> piece = window.subList(0, Math.min(pieceItems, window.size()));
        try {
            Counts done = send(piece, node);
            unsureItems = Math.max(0, unsureItems - piece.size());
            piece.forEach(footprint::onRestored);
            piece.clear();
            pieceItems = Math.min(WINDOW_ITEMS, pieceItems + pieceItems / GROWTH_SHARE + 1);
            return done;
        } catch (IOException e) {
            unsureItems = Math.max(unsureItems, piece.size());
            pieceItems = (piece.size() + 1) / 2;
            throw e;
        }
    }

    private Counts send(List<ItemRecord> piece, NodeConnection node) throws IOException {
        long sent = 0;
        for (ItemRecord item : piece) {
            sent += ItemRestorer.store(item, outside.wallMillis(), node::send) ? 1 : 0;
        }
        long existing = countExisting(node);
        // Suppose the cluster was empty, and a failed attempt has stored some items: these items count as stored.
        long kept = keepsExisting ? existing : Math.max(0, existing - unsureItems);
        long stored = sent - kept;
        long expired = piece.size() - sent;
        return new Counts(stored, expired, kept);
    }

    /** Waits until the node has handled all sent items. Returns how many of their keys already had an item. */
    private long countExisting(NodeConnection node) throws IOException {
        // The node sends no reply for a plain item that it stores. It answers NS if the key has an item, and MN to mn.
        long existing = 0;
        String reply = node.ask("mn");
        for (;
                reply.startsWith("NS") || ItemRestorer.isMarkNeedless(reply) || ItemRestorer.isNameDone(reply);
                reply = node.line()) {
            existing += reply.startsWith("NS") ? 1 : 0;
        }
        require("MN", reply);
        return existing;
    }

    /**
     * Repeats the call until it succeeds.
     *
     * @throws CommandFailedException if no node answers in time, or the cluster cannot store the items
     */
    private <T> T exchange(AnyNode.Call<T> call) {
        long beganNanos = outside.monotonicNanos();
        try {
            return cluster.ask(call, (attempts, problem) -> {
                boolean triesAgain = !isRefused && outside.monotonicNanos() - beganNanos <= MAX_WAIT_NANOS;
                if (triesAgain) {
                    terminal.println("The restore tries again. " + problem + ".");
                }
                return triesAgain;
            });
        } catch (IOException e) {
            throw new CommandFailedException(
                    "the restore has stopped after " + counts.stored + " items, " + whyAndWhatNow(e));
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    private String whyAndWhatNow(IOException failure) {
        if (isFull) {
            return "because a node is full. " + footprint.adviceWhenFull(ask(nodes))
                    + " Restart such nodes with this memory, one by one, and keep their data."
                    + " Then repeat the command with --keep-existing, which stores the missing items.";
        }
        return "because of the cluster. " + failure.getMessage()
                + (keepsExisting
                        ? ". You can repeat the command."
                        : ". Empty the new cluster before you try again. " + remedy());
    }

    private String require(String expected, String reply) throws IOException {
        if (reply.equals(expected)) {
            return reply;
        }
        isRefused = !TRANSIENT.matcher(reply).lookingAt();
        isFull = reply.startsWith("SERVER_ERROR out of memory");
        throw new IOException("it answers " + reply);
    }

    private NodeTarget servingNode() throws IOException {
        return NodeTarget.serving(nodes, reports()).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("no node of " + origin + " serves"));
    }

    private static CommandFailedException interrupted() {
        Thread.currentThread().interrupt();
        return new CommandFailedException("the restore was interrupted.");
    }
}
