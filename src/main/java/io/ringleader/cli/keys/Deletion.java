package io.ringleader.cli.keys;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.AnyNode;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Patience;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.store.item.KeyRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;

/** Deletes keys in a running cluster, as a client does. If its node dies, it continues with another node. */
final class Deletion {
    /** How long to keep trying while no node deletes the keys. An election takes a second or two. */
    private static final long MAX_WAIT_NANOS = 60_000_000_000L;
    /** The command sends this many keys before it reads the replies. Other clients wait for at most so many keys. */
    private static final int WINDOW_KEYS = 1_000;

    private final Members members;
    private final List<NodeTarget> nodes;
    private final PrintWriter terminal;
    private int connections;
    private long done;

    /** @param nodes the nodes from which the keys were listed */
    Deletion(Members members, List<NodeTarget> nodes, PrintWriter terminal) {
        this.members = members;
        this.nodes = nodes;
        this.terminal = terminal;
    }

    /**
     * @param progress receives how many keys are deleted
     * @throws CommandFailedException if the cluster deletes no keys for a minute
     */
    void run(Iterable<KeyRecord> keys, LongConsumer progress) throws InterruptedException {
        try (AnyNode cluster = new AnyNode(this::servingNode, members.login(), members.outside())) {
            List<byte[]> window = new ArrayList<>();
            for (var rest = keys.iterator(); rest.hasNext(); ) {
                window.add(rest.next().key());
                if (window.size() == WINDOW_KEYS || !rest.hasNext()) {
                    long beganNanos = members.outside().monotonicNanos();
                    done += cluster.ask(node -> delete(window, node), (attempts, why) -> triesAgain(beganNanos, why));
                    window.clear();
                    progress.accept(done);
                }
            }
        } catch (IOException e) {
            throw new CommandFailedException(String.format(
                    Locale.ROOT,
                    "the deletion has stopped after %,d keys. %s. Repeat the command when the cluster serves again.",
                    done,
                    e.getMessage()));
        }
    }

    private static int delete(List<byte[]> keys, NodeConnection node) throws IOException {
        for (byte[] key : keys) {
            node.send("md " + ItemRestorer.words(key, "") + "\r\n");
        }
        for (int i = 0; i < keys.size(); i++) {
            String reply = node.line();
            if (!reply.startsWith("HD") && !reply.startsWith("NF")) {
                throw new IOException("it answers " + reply);
            }
        }
        return keys.size();
    }

    private boolean triesAgain(long beganNanos, String problem) {
        boolean triesAgain = members.outside().monotonicNanos() - beganNanos <= MAX_WAIT_NANOS;
        if (triesAgain) {
            terminal.println("The deletion tries again. " + problem + ".");
        }
        return triesAgain;
    }

    /** Takes the nodes in turn, because the previous node may serve, but not reach all partitions. */
    private NodeTarget servingNode() throws IOException, InterruptedException {
        List<NodeTarget> serving = NodeTarget.serving(nodes, Patience.FOR_QUORUMS.ask(nodes, members));
        if (serving.isEmpty()) {
            throw new IOException("no node serves");
        }
        return serving.get(connections++ % serving.size());
    }
}
