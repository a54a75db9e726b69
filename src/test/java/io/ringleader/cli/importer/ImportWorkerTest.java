package io.ringleader.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.store.item.ItemRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an import while clients change the copied item {@code k} in memcached and in the cluster. */
class ImportWorkerTest {
    private static final ItemRecord LISTED =
            new ItemRecord("k".getBytes(StandardCharsets.US_ASCII), 0, ItemRecord.NEVER, false, new byte[0]);
    private static final String STATS = "STAT time 1000\r\nSTAT uptime 100\r\nEND";
    private static final String OLD = "VA 3 f7 t-1\r\nold";
    private static final String NEW = "VA 3 f7 t-1\r\nnew";

    private final ImportTally tally = new ImportTally();

    /**
     * Copies the item, and returns the requests to the cluster. Each server closes the connection when it has no more
     * answers.
     */
    private List<String> copy(List<String> ofMemcached, List<String> ofCluster) throws Exception {
        Deque<String> told = new ArrayDeque<>(ofMemcached);
        Deque<String> answered = new ArrayDeque<>(ofCluster);
        try (ScriptedServer memcached = new ScriptedServer(request -> request.equals("stats") ? STATS : told.poll());
                ScriptedServer cluster = new ScriptedServer(request -> answered.poll());
                ImportWorker worker = new ImportWorker(
                        Optional.of(new Memcached(memcached.target(), "1.6.18", 900, 0, true)),
                        List.of(cluster.target()),
                        0,
                        Optional.empty(),
                        false,
                        tally)) {
            worker.copy(List.of(LISTED));
            return List.copyOf(cluster.requests);
        }
    }

    @Test
    void anItemIsStoredOnlyIfTheClusterHasNone() throws Exception {
        assertThat(copy(List.of(OLD, OLD), List.of("EN", "HD c5")))
                .containsExactly("mg k v f t u", "ms k 3 c ME F7 old");
        assertThat(tally).hasToString("Items copied: 1.");
    }

    @Test
    void anItemThatWasDeletedMeanwhileIsDeletedInTheCluster() throws Exception {
        assertThat(copy(List.of(OLD, "EN", "EN"), List.of("EN", "HD c5", "HD")))
                .endsWith("ms k 3 c ME F7 old", "md k C5");
        assertThat(tally).hasToString("Items copied: 0. Not copied: 1 expired or deleted.");
    }

    @Test
    void anItemThatChangedMeanwhileIsCopiedAgain() throws Exception {
        assertThat(copy(List.of(OLD, NEW, NEW), List.of("EN", "HD c5", "HD c6")))
                .endsWith("ms k 3 c ME F7 old", "ms k 3 c C5 F7 new");
        assertThat(tally).hasToString("Items copied: 1.");
    }

    @Test
    void valuesThatClientsWroteToTheClusterStay() throws Exception {
        assertThat(copy(List.of(OLD, NEW, NEW, NEW), List.of("EN", "HD c5", "EX", NEW)))
                .endsWith("ms k 3 c C5 F7 new", "mg k v f t u");
        assertThat(tally).hasToString("Items copied: 0. Not copied: 1 already in the cluster.");
    }

    @Test
    void anItemWithAnotherValueInTheClusterIsNamed() throws Exception {
        String[] old = new String[10];
        String[] changed = new String[10];
        Arrays.fill(old, OLD);
        Arrays.fill(changed, NEW);
        copy(List.of(old), List.of(changed));
        assertThat(tally)
                .hasToString("Items copied: 0. Not copied: 1 in the cluster with another value, flags or time to live"
                        + " (such as k).");
    }

    @Tag("check")
    @Test
    void aNodeThatFailsIsAskedAgain() throws Exception {
        assertThat(copy(List.of(OLD, OLD), List.of("EN", "SERVER_ERROR not applied", "HD c5")))
                .endsWith("ms k 3 c ME F7 old", "ms k 3 c ME F7 old");
        assertThat(tally).hasToString("Items copied: 1.");
    }

    @Test
    void anItemThatCannotBeCopiedMakesTheImportIncomplete() throws Exception {
        String wide = "VA 1 f4294967296 t-1\r\nx";
        assertThat(copy(List.of(wide, wide), List.of("EN"))).containsExactly("mg k v f t u");
        assertThat(tally).hasToString("Items copied: 0. Not copied: 1 with flags of more than 32 bits (such as k).");
        assertThat(tally.isComplete()).isFalse();
    }

    /** A client has won the right to renew the item early, but the value is still valid. */
    @Test
    void aValueThatAClientIsRenewingIsCopied() throws Exception {
        String renewed = "VA 3 f7 t-1 Z\r\nold";
        assertThat(copy(List.of(renewed, renewed), List.of("EN", "HD c5"))).endsWith("ms k 3 c ME F7 old");
    }

    @Test
    void anItemKeepsItsDateAfter2038() throws Exception {
        String late = "VA 1 f0 t" + (4_000_000_000L - System.currentTimeMillis() / 1_000) + "\r\nx";
        assertThat(copy(List.of(late, late), List.of("EN", "HD c5")))
                .last()
                .asString()
                .matches("ms k 1 c ME F0 T(3999999999|40000000\\d\\d) x");
        assertThat(tally).hasToString("Items copied: 1.");
    }

    /** Returns the answer of a server whose item expires at this Unix time. */
    private static String expiringAt(long date) {
        return "VA 1 f0 t" + (date - System.currentTimeMillis() / 1_000) + "\r\nx";
    }

    @Test
    void aDateThatANodeWouldTakeForNegativeIsPostponed() throws Exception {
        String late = expiringAt(4_290_000_000L);
        assertThat(copy(List.of(late, late), List.of("EN", "HD c5"))).endsWith("ms k 1 c ME F0 T4294967296 x");
    }

    @Test
    void aSecondImportRecognizesThePostponedItem() throws Exception {
        copy(List.of(expiringAt(4_290_000_000L)), List.of(expiringAt(1L << 32), expiringAt(1L << 32)));
        assertThat(tally).hasToString("Items copied: 0. Not copied: 1 already in the cluster.");
    }

    @Test
    void aMemcachedThatEndsEndsTheImport() {
        assertThatThrownBy(() -> copy(List.of(OLD), List.of("EN", "HD c5")))
                .hasMessageMatching("127.0.0.1:\\d+: it closed the connection");
    }
}
