package io.ringleader.lab.ringlet;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.ringlet.RecordingClient.Action;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Compares the replies to one client with the model of memcached that also judges the product. */
class ModelTest {
    enum Fault {
        NONE,
        LOST_REPLY,
        LATE_COPIES,
        RESTART
    }

    record Turn(Action action, String key, String value, int number, Fault fault) {}

    @Provide
    Arbitrary<List<Turn>> turns() {
        return Combinators.combine(
                        Arbitraries.of(Action.class),
                        Arbitraries.of("a", "b", "\u00e4"),
                        Arbitraries.of("0", "41", "007", "", "two words", "\r\nEND\r\n", "\0\u00ff"),
                        Arbitraries.integers().between(0, 1_000),
                        Arbitraries.frequency(
                                Tuple.of(20, Fault.NONE),
                                Tuple.of(1, Fault.LOST_REPLY),
                                Tuple.of(3, Fault.LATE_COPIES),
                                Tuple.of(3, Fault.RESTART)))
                .as(Turn::new)
                .list()
                .ofMaxSize(60);
    }

    @Property(tries = 100)
    void repliesMatchTheModelDespiteLostRepliesLateCopiesAndRestarts(@ForAll("turns") List<Turn> turns)
            throws IOException {
        LocalPartitions partitions = new LocalPartitions();
        List<Request> sent = new CopyOnWriteArrayList<>();
        AtomicBoolean losesNextReply = new AtomicBoolean();
        Router.Network network = (node, request) -> {
            sent.add(request);
            CompletableFuture<String> reply = partitions.send(node, request);
            return losesNextReply.getAndSet(false) ? LocalPartitions.lost() : reply;
        };
        HistoryRecorder history = new HistoryRecorder();
        RecordingClient client = new RecordingClient(0, history);

        try (LocalNode node = new LocalNode(network);
                SocketClient socket = new SocketClient(node.port)) {
            for (Turn turn : turns) {
                switch (turn.fault()) {
                    case NONE -> {}
                    case LOST_REPLY -> losesNextReply.set(true);
                    case LATE_COPIES -> sent.forEach(partitions::execute);
                    case RESTART -> partitions.restartFromSnapshots();
                }
                client.perform(socket, turn.action(), turn.key(), turn.value(), turn.number());
            }
        }

        RecordingClient.assertLinearizable(history);
    }
}
