package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how many batches are in flight to partition 0. The cluster has one partition, unless a test chooses more. */
class BatchWindowTest {
    private static final byte[] KEY = {'k'};
    private static final Encodable GET = out -> CommandWriter.get(out, KEY, 0, 1);

    private ClientSide side = ClientSide.withPartitions(1);

    private void anotherClientSets(int valueBytes) {
        side.client().says("set " + side.key(0, 0) + " 0 0 " + valueBytes + "\r\n" + "v".repeat(valueBytes) + "\r\n");
    }

    /** For each number, a new client sends so many reads. All reads arrive in one burst. */
    private void clientsRead(int... counts) {
        side.loop.execute(() -> {
            for (int count : counts) {
                ResultHandler client = new ResultHandler() {};
                for (int i = 0; i < count; i++) {
                    side.router.ask(0, false, GET, Long.SIZE, 0, client, i);
                }
            }
        });
        side.settle();
    }

    private void answerFirstRead(int valueBytes) {
        side.respond(BatchResult.ok(side.next().request().id(), 1, ClientSide.value("k", valueBytes)));
    }

    private List<Integer> commandsOfBatches() {
        return side.asked.stream().map(each -> each.request().commandCount()).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 8", "4, 4", "8, 2", "16, 1", "64, 1"})
    void eachPartitionHasAShareOfTheLargeWrites(int partitions, int batches) {
        side = ClientSide.withPartitions(partitions);
        for (int i = 0; i < 10; i++) {
            anotherClientSets(1_500);
        }
        assertThat(side.asked).hasSize(batches);
    }

    @Test
    void oneGatewayHasAtMostSixteenBatchesOfReadsInFlight() {
        for (int i = 0; i < 20; i++) {
            clientsRead(100);
        }
        assertThat(side.asked).hasSize(16);
    }

    @Test
    void theWritesInFlightHaveALimitInBytes() {
        for (int i = 0; i < 5; i++) {
            anotherClientSets(ClientSide.BATCH_MAX_BYTES * 7 / 10);
        }
        assertThat(side.asked).hasSize(2);
    }

    @Test
    void aLargeWriteWaitsForAnEarlierWriteOfItsClient() {
        String set = "set k 0 0 6000\r\n" + "v".repeat(6_000) + "\r\n";
        side.client().says(set).says(set);
        Asked first = side.next();
        assertThat(side.asked).isEmpty();
        side.answer(first, Result.NOT_STORED);
        assertThat(side.asked).hasSize(1);
    }

    @Test
    void aBatchWaitsIfAnyOfItsClientsHasAWriteInFlight() {
        ClientSide.Client first = side.client().says("delete k\r\n".repeat(50));
        side.client().says("delete k\r\ndelete k\r\n");
        side.world.runMillis(2);
        first.says("delete k\r\n");
        assertThat(commandsOfBatches()).containsExactly(50);
    }

    @Test
    void aSmallCommandDoesNotWaitForALongPipeline() {
        clientsRead(100);
        side.world.runMillis(2);
        clientsRead(1);
        assertThat(commandsOfBatches()).containsExactly(100, 1);
    }

    @Test
    void smallCommandsOfOneMomentGatherInOneBatch() {
        clientsRead(100);
        clientsRead(1);
        assertThat(commandsOfBatches()).containsExactly(100);
    }

    @Test
    void longPipelinesGetBatchesOfTheirOwn() {
        clientsRead(600, 600, 600);
        assertThat(commandsOfBatches()).containsExactly(600, 600, 600);
    }

    @Test
    void withSixteenPartitionsLongPipelinesFillABatch() {
        side = ClientSide.withPartitions(16);
        clientsRead(600, 600);
        assertThat(commandsOfBatches()).containsExactly(PartitionQueue.MAX_COMMANDS);
    }

    @Test
    void readsOfLargeValuesAreSpreadOverBatchesThatEachFitIntoOneAnswer() {
        clientsRead(1);
        answerFirstRead(300_000);
        clientsRead(1, 1, 1, 1, 1, 1);
        assertThat(commandsOfBatches()).containsExactly(2, 2, 2);
    }

    @Test
    void readsShareABatchAgainWhenTheValuesHaveBecomeSmall() {
        for (int valueBytes : new int[] {300_000, 1, 1, 1}) {
            clientsRead(1);
            answerFirstRead(valueBytes);
        }
        clientsRead(1, 1, 1, 1, 1, 1);
        assertThat(commandsOfBatches()).containsExactly(6);
    }

    @Test
    void aReadDoesNotWaitForTheRestOfALongRead() {
        clientsRead(3);
        answerFirstRead(300_000);
        clientsRead(1);
        assertThat(commandsOfBatches()).containsExactly(2, 1);
    }
}
