package io.ringleader.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.ChangeNotice;
import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.ItemCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The link in these tests announces version 15. */
class WatchesOfProxiesTest {
    private static final Encodable WATCH =
            out -> new ItemCommand().fetch().watch(0, 1).writeTo(out, new byte[] {'a'}, 0, 1);

    private final OneThreadCluster cluster = ManualLink.cluster(1, options -> options.partitions = 1);
    private final ManualLink link = ManualLink.identified(cluster);

    @Test
    void aProxyOfAnOlderVersionGetsNoNoticeOfAChange() {
        ByteWriter read = new ByteWriter();
        WATCH.encode(read);
        BatchRequest request = new BatchRequest(link.ticket.id(), 1, 0, false, 1, read.toByteArray());
        assertThat(link.ask(new LinkMessage.Ask(1, request)).status()).isEqualTo(BatchResult.Status.OK);

        cluster.set(1, "a", "x");
        cluster.runMillis(100);

        assertThat(link.received)
                .noneMatch(each -> each instanceof LinkMessage.Answer answer && ChangeNotice.isIn(answer.result()));
    }

    @Test
    void aWatchNeverEntersTheLog() {
        assertThat(link.ask(link.writes(0, 0, List.of(WATCH))).status()).isEqualTo(BatchResult.Status.REFUSED);
    }
}
