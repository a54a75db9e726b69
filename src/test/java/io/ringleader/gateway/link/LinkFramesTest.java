package io.ringleader.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.net.Connection;
import io.ringleader.store.command.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinkFramesTest {
    private static final int LONG_BYTES = 100_000;
    private static final int BUDGET_BYTES = 10 * LONG_BYTES;

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final Budget budget = new Budget(
            new Budget.Size("answers", BUDGET_BYTES, BUDGET_BYTES),
            world.process("proxy").loop("loop", 0),
            1_000_000_000);

    private FrameBuffers pool(long keptMaxBytes) {
        FrameBuffers buffers = new FrameBuffers();
        buffers.keepIn(budget, keptMaxBytes);
        return buffers;
    }

    /** Remembers the written bytes, and the arrays from which they came. */
    private static final class Wire implements Connection {
        final ByteWriter bytes = new ByteWriter();
        final List<byte[]> sources = new ArrayList<>();

        @Override
        public void write(byte[] source, int offset, int length) {
            bytes.putBytes(source, offset, length);
            sources.add(source);
        }

        @Override
        public long pendingOutputBytes() {
            return 0;
        }

        @Override
        public void setReading(boolean on) {}

        @Override
        public void closeAfterOutput() {}

        @Override
        public void close(String reason) {}

        @Override
        public String remoteAddress() {
            return "a node";
        }
    }

    private static Wire send(ByteWriter scratch, byte[] results) {
        Wire wire = new Wire();
        BatchResult result = BatchResult.ok(1, 2, results).at(3, 4, new long[] {5, 6});
        new LinkFrames(wire, scratch, new FrameBuffers())
                .send(new LinkMessage.Answer(result.withWriters(new long[] {7, 8})));
        return wire;
    }

    /** Lets an answer arrive in two pieces, and returns the array that its results borrow. */
    private static byte[] receive(FrameBuffers buffers, int resultBytes) {
        List<byte[]> arrays = new ArrayList<>();
        LinkFrames.Receiver receiver = new LinkFrames.Receiver() {
            @Override
            public boolean admit(int length) {
                return true;
            }

            @Override
            public void onMessage(ByteBuffer message) {
                BatchResult result = ((LinkMessage.Answer) LinkCodec.readOfNode(1, message)).result();
                assertThat(result.resultBytes()).isEqualTo(resultBytes);
                arrays.add(result.borrowed().array());
            }

            @Override
            public void onDamage() {
                throw new AssertionError("The frame has a wrong checksum.");
            }
        };
        byte[] frame = send(ByteWriter.gathering(), new byte[resultBytes]).bytes.toByteArray();
        LinkFrames frames = new LinkFrames(new Wire(), ByteWriter.gathering(), buffers);
        frames.read(ByteBuffer.wrap(frame, 0, 100), receiver);
        frames.read(ByteBuffer.wrap(frame, 100, frame.length - 100), receiver);
        return arrays.get(0);
    }

    @Test
    void longResultsAreSentFromTheirOwnArrayWithTheUsualBytes() {
        byte[] results = new byte[LONG_BYTES];
        new Random(1).nextBytes(results);

        Wire gathered = send(ByteWriter.gathering(), results);

        assertThat(gathered.sources).anyMatch(source -> source == results);
        assertThat(gathered.bytes.toByteArray())
                .isEqualTo(send(new ByteWriter(), results).bytes.toByteArray());
    }

    @Test
    void longAnswersOfSimilarSizesStayInOneBuffer() {
        FrameBuffers buffers = pool(2 * LONG_BYTES);
        byte[] first = receive(buffers, LONG_BYTES);

        assertThat(receive(buffers, LONG_BYTES + 250)).isSameAs(first);
        assertThat(receive(buffers, LONG_BYTES / 2)).isSameAs(first);
    }

    @Test
    void aBufferAboveTheLimitIsNotKept() {
        FrameBuffers buffers = pool(LONG_BYTES / 2);

        assertThat(receive(buffers, LONG_BYTES)).isNotSameAs(receive(buffers, LONG_BYTES));
    }

    @Test
    void aFullPoolDropsItsSmallestBuffer() {
        FrameBuffers buffers = pool(LONG_BYTES);
        ByteBuffer small = buffers.take(LONG_BYTES / 2);
        ByteBuffer large = buffers.take(LONG_BYTES * 3 / 4);
        buffers.giveBack(large);
        buffers.giveBack(small);

        assertThat(buffers.take(1)).isSameAs(large);
        assertThat(buffers.take(1)).isNotSameAs(small);
    }

    @Test
    void aBufferCountsInTheBudgetWhileItIsFree() {
        FrameBuffers buffers = pool(2 * LONG_BYTES);

        receive(buffers, LONG_BYTES);
        assertThat(budget.usedBytes()).isGreaterThan(LONG_BYTES);

        buffers.take(LONG_BYTES);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aBufferIsNotKeptIfTheBudgetHasNoRoom() {
        FrameBuffers buffers = pool(2 * LONG_BYTES);
        budget.claim().growNow(BUDGET_BYTES - LONG_BYTES, Budget.ANY);

        assertThat(receive(buffers, LONG_BYTES)).isNotSameAs(receive(buffers, LONG_BYTES));
    }

    @Test
    void aHolderThatNeverWaitsGetsTheMemoryOfFreeBuffers() {
        FrameBuffers buffers = pool(2 * LONG_BYTES);
        byte[] kept = receive(buffers, LONG_BYTES);

        assertThat(budget.claim().growIfSpare(BUDGET_BYTES - LONG_BYTES)).isTrue();

        assertThat(receive(buffers, LONG_BYTES)).isNotSameAs(kept);
    }

    @Test
    void aHolderDoesNotWaitForTheMemoryOfFreeBuffers() {
        budget.claim().growNow(BUDGET_BYTES, 0); // takes the reserve
        receive(pool(2 * LONG_BYTES), LONG_BYTES);

        assertThat(budget.claim(() -> {}).grow(BUDGET_BYTES - LONG_BYTES, 1)).isTrue();
    }

    @Test
    void aWaiterGetsTheMemoryOfABufferThatBecameFreeDuringItsWait() {
        FrameBuffers buffers = pool(LONG_BYTES);
        budget.claim().growNow(BUDGET_BYTES, 0); // takes the reserve
        Budget.Claim earlier = budget.claim();
        earlier.growNow(LONG_BYTES, 1);
        Budget.Claim waiter = budget.claim(() -> {});
        assertThat(waiter.grow(BUDGET_BYTES - LONG_BYTES, 2)).isFalse();
        buffers.giveBack(buffers.take(LONG_BYTES / 2));
        assertThat(buffers.keptBytes()).isPositive();

        earlier.release();
        world.runUntil(() -> !waiter.isWaiting(), 100);

        assertThat(waiter.bytes()).isEqualTo(BUDGET_BYTES - LONG_BYTES);
    }

    @Test
    void aPoolWithoutRoomForASecondBufferKeepsOne() {
        FrameBuffers buffers = pool(4 * LONG_BYTES);
        ByteBuffer first = buffers.take(LONG_BYTES);
        ByteBuffer second = buffers.take(LONG_BYTES);
        buffers.giveBack(first);
        budget.claim().growNow(7 * LONG_BYTES, Budget.ANY);

        buffers.giveBack(second);

        assertThat(buffers.take(LONG_BYTES)).isSameAs(second);
        assertThat(buffers.keptBytes()).isZero();
    }

    @Test
    void freeBuffersStayIfAnotherHolderHasRoomBesideThem() {
        FrameBuffers buffers = pool(2 * LONG_BYTES);
        byte[] kept = receive(buffers, LONG_BYTES);

        assertThat(budget.claim().growIfSpare(LONG_BYTES)).isTrue();

        assertThat(receive(buffers, LONG_BYTES)).isSameAs(kept);
    }
}
