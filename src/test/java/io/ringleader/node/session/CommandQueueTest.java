package io.ringleader.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.memcached.Operation;
import io.ringleader.memcached.Replies;
import io.ringleader.memcached.TextReplies;
import io.ringleader.node.ClientSide;
import io.ringleader.store.ByteWriter;
import io.ringleader.store.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
    private final ClientSide side = new ClientSide();
    private final ResultRoom room = new ResultRoom(0);
    private final CommandQueue queue = new CommandQueue(side.router.room, room, side.stats);

    private String writeReplies() {
        ByteWriter out = new ByteWriter();
        while (!queue.isEmpty() && queue.get(queue.head()).result != null) {
            queue.writeFirstReply(out);
        }
        return new String(out.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    private long add(Operation operation) {
        queue.add(Command.Type.PLAIN).reply = TextReplies.of(operation, false);
        return queue.tail() - 1;
    }

    private Command addLine(byte[] line) {
        Command added = queue.add(Command.Type.LINE);
        queue.setLine(added, line);
        return added;
    }

    private void result(long number, byte[] bytes) {
        queue.setResult(queue.get(number), bytes, 0, bytes.length);
    }

    @Test
    void answersLeaveInTheOrderOfTheirCommands() {
        Random random = new Random(1);
        List<Long> open = new ArrayList<>();
        StringBuilder expected = new StringBuilder();
        StringBuilder written = new StringBuilder();
        for (int i = 0; i < 2_000 || !open.isEmpty(); i++) {
            if (i < 2_000 && (open.isEmpty() || random.nextInt(3) > 0)) {
                open.add(add(Operation.DELETE));
                expected.append(open.get(open.size() - 1) % 2 == 0 ? "DELETED\r\n" : "NOT_FOUND\r\n");
            } else {
                long number = open.remove(random.nextInt(open.size()));
                result(number, ClientSide.code(number % 2 == 0 ? Result.DELETED : Result.NOT_FOUND));
            }
            written.append(writeReplies());
        }
        assertThat(written.toString()).isEqualTo(expected.toString());
        assertThat(queue.commandBytes()).isZero();
        assertThat(room.bytes()).isZero();
    }

    @Test
    void aFailedKeyEndsTheAnswerToItsGet() {
        long one = add(Operation.GET);
        long two = add(Operation.GET);
        queue.setLine(queue.get(one), Replies.OUT_OF_MEMORY);
        assertThat(writeReplies()).isEqualTo("SERVER_ERROR out of memory\r\n");
        result(two, ClientSide.value("a", 1));
        addLine(Replies.END).endsKeys = true;
        addLine(Replies.OK);
        assertThat(writeReplies()).isEqualTo("OK\r\n");
    }

    /** The queue keeps 64 objects for the next commands. */
    @Test
    void mostObjectsOfALongPipelineAreFreedWithItsLastAnswer() {
        for (int i = 0; i < 1_000; i++) {
            addLine(Replies.OK);
        }
        writeReplies();
        assertThat(queue.capacity()).isEqualTo(64);
    }

    @Test
    void linesAreCountedWhileTheyWait() {
        long first = add(Operation.GET);
        addLine(new byte[1_000]);
        assertThat(room.bytes()).isEqualTo(1_000);
        result(first, ClientSide.code(Result.MISS));
        writeReplies();
        assertThat(room.bytes()).isZero();
    }

    @Test
    void aSmallResultThatWaitsDoesNotKeepTheLargeArrayItCameIn() {
        long first = add(Operation.GET);
        long waiting = add(Operation.GET);
        byte[] value = ClientSide.value("a", 10);
        byte[] large = new byte[100_000];
        System.arraycopy(value, 0, large, 5, value.length);
        queue.setResult(queue.get(waiting), large, 5, 5 + value.length);
        assertThat(room.bytes()).isEqualTo(value.length);
        Arrays.fill(large, (byte) 0);
        result(first, ClientSide.code(Result.MISS));
        assertThat(writeReplies()).startsWith("VALUE a 0 10\r\n");
    }
}
