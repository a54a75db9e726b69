package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link Op#SET_OR_REMOVE} with the bytes that logs and snapshots contain. These bytes must never change. */
class SetOrRemoveTest {
    /** The key "k", no flags, no exptime, and the value "new". */
    private static final String OPERANDS = "016b" + "00000000" + "0000000000000000" + "00000003" + "6e6577";

    private final StoreDriver driver = new StoreDriver();

    /** Applies the command with these limits, and returns its result in hexadecimal. */
    private String apply(String op, long partitionMaxBytes, int itemMaxBytes) {
        byte[] command = HexFormat.of().parseHex(op + OPERANDS);
        ByteWriter out = new ByteWriter();
        CommandBatch.begin(out);
        out.putBytes(command, 0, command.length);
        byte[] batch = out.toByteArray();
        CommandBatch.identify(batch, 2, 1, 1, 1);
        byte[] entry = CommandBatch.stamp(batch, 0, batch.length, driver.nowMillis(), partitionMaxBytes, itemMaxBytes);
        ByteWriter results = new ByteWriter();
        driver.store.apply(driver.store.appliedIndex() + 1, entry, results);
        return HexFormat.of().formatHex(results.toByteArray());
    }

    @ParameterizedTest
    @CsvSource({
        "22, 1000, 3, 01, new", // stored
        "22, 1000, 2, 170b,", // too large
        "22, 1, 3, 170c,", // out of memory
        "03, 1000, 2, 0b, o", // a plain SET keeps the old value
        "03, 1, 3, 0c, o"
    })
    void onlyARefusedSetOrRemoveRemovesTheItem(
            String op, long partitionMaxBytes, int itemMaxBytes, String result, String value) {
        driver.given(Command.set("k", "o"));

        assertThat(apply(op, partitionMaxBytes, itemMaxBytes)).isEqualTo(result);
        assertThat(driver.value("k")).isEqualTo(value);
    }

    @Test
    void withoutAnItemTheRefusalHasNoPrefix() {
        assertThat(apply("22", 1, 3)).isEqualTo("0c");
    }

    @Test
    void thePrefixAloneIsMalformed() {
        assertThatThrownBy(() -> ResultReader.count(new byte[] {Result.REMOVED}))
                .isInstanceOf(MalformedBytesException.class);
    }
}
