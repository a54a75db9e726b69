package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.memcached.Operation;
import io.ringleader.memcached.Replies;
import io.ringleader.memcached.TextReplies;
import io.ringleader.node.ClientSide;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
    private final ClientSide side = new ClientSide();

    private final CommandQueue queue =
            new CommandQueue(new ResultReader(), side.stats, new CommandTimer(side.stats, () -> 0));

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
    void anEmptyQueueKeepsNoCommands() {
        for (int i = 0; i < 1_000; i++) {
            addLine(Replies.OK);
        }
        writeReplies();
        assertThat(LongStream.range(0, 1_000).mapToObj(queue::get)).containsOnlyNulls();
        assertThat(queue.chargedBytes()).isZero();
    }

    @Test
    void linesAreCountedWhileTheyWait() {
        long first = add(Operation.GET);
        addLine(new byte[1_000]);
        assertThat(queue.resultBytes()).isEqualTo(1_000);
        result(first, ClientSide.code(Result.MISS));
        writeReplies();
        assertThat(queue.resultBytes()).isZero();
    }

    @Test
    void aSmallResultThatWaitsDoesNotKeepTheLargeArrayItCameIn() {
        long first = add(Operation.GET);
        long waiting = add(Operation.GET);
        byte[] value = ClientSide.value("a", 10);
        byte[] large = new byte[100_000];
        System.arraycopy(value, 0, large, 5, value.length);
        queue.setResult(queue.get(waiting), large, 5, 5 + value.length);
        assertThat(queue.resultBytes()).isEqualTo(value.length);
        Arrays.fill(large, (byte) 0);
        result(first, ClientSide.code(Result.MISS));
        assertThat(writeReplies()).startsWith("VALUE a 0 10\r\n");
    }
}
