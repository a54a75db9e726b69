package io.ringleader.node.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How many locks and records the transactions of proxies may cause. The limit of these nodes is 256 KiB. */
class TransactionLimitTest {
    private static final int PARTITIONS = 8;
    private static final int[] ALL = IntStream.range(0, PARTITIONS).toArray();

    private final OneThreadCluster cluster = ManualLink.cluster(1, options -> {
        options.memoryBytes = 4 << 20;
        options.partitions = PARTITIONS;
    });
    private final ManualLink link = ManualLink.identified(cluster);
    private long lastNumber;
    private int lastKey;

    private String newKeyOf(int partition) {
        do {
            lastKey++;
        } while (cluster.partitionOf("k" + lastKey) != partition);
        return "k" + lastKey;
    }

    /** Returns a PREPARE that requires that new keys are absent. */
    private Encodable prepare(TransactionId id, int partition, int keys, int... participants) {
        ByteWriter parts = new ByteWriter();
        for (int i = 0; i < keys; i++) {
            byte[] key = newKeyOf(partition).getBytes(US_ASCII);
            new Part().begin(key, 0, key.length).absent().writeTo(parts);
        }
        return out -> TransactionCommands.prepare(out, id, 1, 1_500, participants, parts);
    }

    private static int countYes(BatchResult result) {
        ResultReader votes = new ResultReader().reset(result.results(), 0, result.results().length);
        int yes = 0;
        while (result.status() == BatchResult.Status.OK && votes.next()) {
            yes += votes.vote() == Vote.YES ? 1 : 0;
        }
        return yes;
    }

    /** Sends a batch in each channel at once, so that no measurement comes between them. Returns the number of YES votes. */
    private int flood(ManualLink sender, int partition, int perBatch, int keys, int... participants) {
        for (int channel = 0; channel < ChannelIds.CHANNELS; channel++) {
            List<Encodable> batch = Stream.generate(
                            () -> prepare(sender.transaction(++lastNumber), partition, keys, participants))
                    .limit(perBatch)
                    .toList();
            sender.send(sender.writes(partition, channel, batch));
        }
        return Stream.generate(() -> sender.await(LinkMessage.Answer.class).result())
                .filter(result -> result.requestId() >= 0)
                .limit(ChannelIds.CHANNELS)
                .mapToInt(TransactionLimitTest::countYes)
                .sum();
    }

    @Test
    void locksCountBeforeTheyAreMeasured() {
        assertThat(flood(link, 0, 2, 1_024, 0, 1)).as("of 100 KiB each").isEqualTo(3);
    }

    @Test
    void anEntryThatWaitsToBeAppliedKeepsNoOtherIdsOfItsBatch() {
        int leader = cluster.leaderOf(0);
        List<Encodable> batch = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            TransactionId id = link.transaction(++lastNumber);
            batch.add(out -> TransactionCommands.about(out, Op.ABORT, id));
        }
        batch.add(prepare(link.transaction(++lastNumber), 0, 1, 0, 1));
        cluster.stallLoop(leader, "store", 1_000);
        long indexBefore = cluster.raft(leader).lastIndex();

        link.send(link.writes(0, 0, batch));
        cluster.runUntil(() -> cluster.raft(leader).lastIndex() > indexBefore, 100, "the batch is in the log");

        assertThat(cluster.heap(leader).byField()).doesNotContainKey("Admission.ended");
    }

    @Test
    void theRecordsAtOtherParticipantsCount() {
        assertThat(flood(link, 0, 100, 1, ALL)).as("of 2 KiB each").isBetween(110, 128);
    }

    @Test
    void aPartitionHasItsShareWhileAnotherPartitionFillsTheLimit() {
        flood(link, 0, 1, 1_024, 0, 1);
        assertThat(flood(link, 1, 1, 100, 0, 1)).as("of 10 KiB each").isEqualTo(4);
    }

    @Test
    void sharesEndAtTwiceTheLimit() {
        flood(link, 0, 1, 1_024, 0, 1);
        assertThat(IntStream.range(1, PARTITIONS).map(partition -> flood(link, partition, 1, 1_024, 0, partition)))
                .containsExactly(1, 1, 1, 0, 0, 0, 0);
    }

    @Test
    void aTransactionOfOnePartitionNeedsNoRoom() {
        flood(link, 0, 1, 1_024, 0, 1);
        assertThat(flood(link, 0, 1, 1, 0)).isEqualTo(ChannelIds.CHANNELS);
    }

    @Test
    void anAbortIsNotDelayedByAPrepareWithoutRoom() {
        flood(link, 0, 1, 1_024, 0, 1);
        Encodable abort = out -> TransactionCommands.about(out, Op.ABORT, link.transaction(1));
        BatchResult result = link.ask(link.writes(0, 0, List.of(prepare(link.transaction(99), 0, 1, 0, 1), abort)));
        ResultReader votes = new ResultReader().reset(result.results(), 0, result.results().length);
        assertThat(Stream.generate(() -> votes.next() ? votes.vote() : 0).limit(2))
                .containsExactly(Vote.NOTHING, Vote.GONE);
    }

    @Test
    void aPipelineGoesOnWhileItsRunHasNoRoom() {
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        flood(link, 0, 1, 1_024, 0, 1);
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            client.send(TextClient.store("add", newKeyOf(i % 2), 0, "v"), answers::add);
        }
        cluster.runUntil(() -> answers.size() == 6, 300, "the pipeline is answered");
        assertThat(answers).containsOnly("STORED");
    }

    @Tag("check")
    @Test
    void transactionsThatNeedSixTimesTheLimitTogetherAllCommit() {
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        List<String> answers = new ArrayList<>();
        for (int client = 0; client < 50; client++) {
            String sets = IntStream.range(0, 300)
                    .mapToObj(i -> TextClient.set(newKeyOf(i % PARTITIONS), 0, "v") + "\r\n")
                    .collect(joining());
            proxy.client().send(TextClient.transaction(sets), answers::add);
        }
        cluster.runUntil(() -> answers.size() == 50, 1_000, "all transactions are answered");
        assertThat(answers).containsOnly("STORED");
    }

    @Test
    void theRefusedTransactionsOfAVanishedProxyDoNotTakeTheRoomOfOtherProxiesForGood() {
        ManualLink vanishing = ManualLink.identified(cluster);
        int roomAtFirst = flood(vanishing, 0, 100, 1, ALL);
        cluster.runMillis(1_500); // the leaders abort the transactions, and the other participants refuse them
        flood(vanishing, 0, 100, 1, ALL);
        vanishing.connection.close("killed");
        cluster.runMillis(1_000);
        assertThat(flood(link, 0, 1, 1_024, 0, 1)).isEqualTo(1);

        cluster.runMillis(4 * cluster.options().commandTimeoutMillis);
        assertThat(flood(ManualLink.identified(cluster), 0, 100, 1, ALL)).isGreaterThan(roomAtFirst * 9 / 10);
    }

    @Tag("check")
    @Test
    void aTransactionThatFailsForLackOfRoomSaysSo() {
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        String sets = TextClient.set(newKeyOf(0), 0, "v") + "\r\n" + TextClient.set(newKeyOf(1), 0, "v") + "\r\n";
        flood(link, 0, 1, 1_024, 0, 1);
        List<String> answers = new ArrayList<>();
        client.send(TextClient.transaction(sets), answers::add);
        while (answers.isEmpty()) {
            flood(
                    link, 0, 1, 1_024, 0,
                    1); // takes the room again when the leaders have aborted the earlier transactions
        }
        assertThat(answers.get(0)).startsWith("SERVER_ERROR not applied: busy, the transactions of proxies");
    }
}
