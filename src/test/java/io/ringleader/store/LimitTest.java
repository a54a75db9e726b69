package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the prefix {@link Op#LIMIT}. */
class LimitTest {
    private final StoreDriver driver = new StoreDriver().given(Command.set("k", "12345"));

    private String withLimit(int bytes, Command command) {
        byte[] encoded = Command.encode(List.of(command));
        ByteWriter out = new ByteWriter();
        CommandBatch.begin(out);
        CommandWriter.limit(out, bytes);
        out.putBytes(encoded, 0, encoded.length);
        byte[] batch = out.toByteArray();
        CommandBatch.identify(batch, 2, 1, 1, 1);
        ByteWriter results = new ByteWriter();
        byte[] entry = CommandBatch.stamp(batch, 0, batch.length, driver.nowMillis(), 1 << 20, 1 << 10);
        driver.store.apply(driver.store.appliedIndex() + 1, entry, results);
        return Result.name(results.array()[0]);
    }

    @Test
    void aValueOfTheLimitIsReturnedAndTouched() {
        assertThat(withLimit(5, Command.gat("k", -1))).isEqualTo("VALUE");
        assertThat(driver.value("k")).isNull();
    }

    @Test
    void aLongerValueIsNotTouched() {
        assertThat(withLimit(4, Command.gat("k", -1))).isEqualTo("OVER_LIMIT");
        assertThat(driver.value("k")).isEqualTo("12345");
    }

    @Test
    void aLimitBeforeACommandWithoutAValueIsMalformed() {
        assertThatThrownBy(() -> withLimit(4, Command.delete("k"))).isInstanceOf(MalformedBytesException.class);
    }
}
