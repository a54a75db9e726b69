package io.ringleader.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ItemRestorerTest {
    /** Clients of the binary protocol can store such an item. */
    @Test
    void aDateThatMeansMinusOneIsSentAsTheNextSecond() throws IOException {
        ItemRecord item = new ItemRecord(new byte[] {'k'}, 0, 4_294_967_295_000L, false, new byte[] {'v'});
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        ItemRestorer.store(item, 1_700_000_000_000L, sent::write);
        assertThat(sent).hasToString("ms k 1 q ME F0 T4294967296\r\nv\r\n");
    }
}
