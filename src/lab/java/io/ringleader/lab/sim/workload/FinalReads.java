package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.workload.ClientRequest.Form;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Reads every key at every node at the end of a run. These reads become a part of the history, like all other commands.
 */
final class FinalReads implements Conversation.Listener {
    private static final int KEYS_AT_ONCE = 20;
    private static final int ANSWER_BYTES_MAX = 128 << 10;
    private static final long PAUSE_MILLIS = 200;

    private final SimCluster cluster;
    private final Journal journal;
    private final List<Key> keys;
    private final int firstClient;
    private final int keysAtOnce;
    private boolean mayFail;
    private boolean hasFailed;
    private int asked;
    private String lastLine = "";

    FinalReads(SimCluster cluster, Mix mix, Journal journal, List<Key> keys, int firstClient) {
        this.cluster = cluster;
        this.journal = journal;
        this.keys = keys;
        this.firstClient = firstClient;
        keysAtOnce = Math.max(1, Math.min(KEYS_AT_ONCE, ANSWER_BYTES_MAX / mix.itemMaxBytes()));
    }

    void readAll(int node) {
        asked = node;
        Conversation conversation = new Conversation(Dialect.TEXT, this);
        cluster.connect(node, conversation);
        await(conversation::isOpen, "node " + node + " takes connections");
        for (int from = 0; from < keys.size(); from += keysAtOnce) {
            List<Key> some = keys.subList(from, Math.min(keys.size(), from + keysAtOnce));
            String names = some.stream().map(Key::toString).collect(Collectors.joining(" "));
            ClientRequest request = new ClientRequest(
                    Kind.GETS.toString(), some, Command.get(), "gets " + names + "\r\n", Form.VALUES, null, false);
            long endMillis = cluster.nowMillis()
                    + cluster.applyingMillis()
                    + cluster.options().slowWorkMillis();
            do {
                if (!conversation.isOpen()) {
                    throw cluster.failure(
                            FailureKind.LIVENESS,
                            "A connection is closed during the final reads: " + SimCluster.host(node));
                }
                mayFail = cluster.nowMillis() < endMillis;
                int[] operations = journal.asks(firstClient + node, request);
                conversation.send(List.of(new Sent(request, operations, cluster.nowMillis(), 0)));
                await(() -> conversation.waiting().isEmpty(), "node " + node + " answers " + Dialect.describe(request));
                cluster.runMillis(hasFailed ? PAUSE_MILLIS : 0);
            } while (hasFailed);
        }
        conversation.breakOff();
    }

    private void await(BooleanSupplier condition, String what) {
        cluster.runUntil(condition, 3 * cluster.config().timeouts().commandTimeoutMillis(), what);
    }

    @Override
    public void arrived(Piece piece) {
        lastLine = piece.head();
    }

    @Override
    public void answered(Sent sent, List<Heard> heard) {
        hasFailed = heard.stream().anyMatch(each -> !each.isKnown());
        if (hasFailed && !mayFail) {
            throw cluster.failure(
                    FailureKind.ofAnswer(lastLine),
                    "A read fails although all nodes are up: node " + asked + " answers " + lastLine + " to " + sent);
        }
        journal.hears(sent.request(), sent.operations(), heard);
    }
}
