package io.ringleader.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.cli.common.Input;
import io.ringleader.store.item.ItemRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of memcached in this class are written by hand, after its source. {@link RecordedMemcachedTest} has real ones. */
class ItemSourceTest {
    private static final String DUMP = "add a b 7 0 4\r\nx\r\ny\r\nadd \u00fc 0 2100000000 0\r\n\r\n";

    private static final ItemRecord KEY = new ItemRecord(new byte[] {'k'}, 0, ItemRecord.NEVER, false, new byte[0]);

    private final ImportTally tally = new ImportTally();
    /** The answers of memcached. If a request has several answers, the last answer is repeated. */
    private final Map<String, List<String>> answers = new HashMap<>();

    @TempDir
    Path directory;

    ItemSourceTest() {
        answer("version", "VERSION 1.6.45");
        answer("stats settings", "END");
        answer("stats", stats(0, 0));
    }

    private void answer(String request, String... inTurn) {
        answers.put(request, new ArrayList<>(List.of(inTurn)));
    }

    private static String stats(int items, int stored) {
        return "STAT time 1000\r\nSTAT uptime 100\r\nSTAT curr_items %d\r\nSTAT total_items %d\r\nEND"
                .formatted(items, stored);
    }

    private ScriptedServer memcached() throws Exception {
        return new ScriptedServer(request -> {
            List<String> left = answers.getOrDefault(request, List.of("ERROR"));
            return left.size() > 1 ? left.remove(0) : left.get(0);
        });
    }

    private static List<String> list(ItemSource source) throws Exception {
        List<String> items = new ArrayList<>();
        source.list((item, bytes, done, all) -> {
            String expiry = item.expiresAtMillis() == ItemRecord.NEVER ? "never" : "" + item.expiresAtMillis();
            items.add(String.join("|", text(item.key()), "" + item.flags(), expiry, text(item.value())));
        });
        return items;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private List<String> ofMemcached() throws Exception {
        try (ScriptedServer server = memcached()) {
            return list(new MemcachedKeys(Memcached.at(server.target()), tally, 1));
        }
    }

    private MemcachedDump dump(String text) throws Exception {
        return dump(text, OptionalLong.empty());
    }

    private MemcachedDump dump(String text, OptionalLong noExpiry) throws Exception {
        return new MemcachedDump(new Input(Files.writeString(directory.resolve("dump"), text)), noExpiry, tally);
    }

    @Test
    void aDumpHasTheWholeItems() throws Exception {
        assertThat(list(dump(DUMP))).containsExactly("a b|7|never|x\r\ny", "\u00fc|0|2100000000000|");
    }

    @Test
    void aDumpThatWasCutOffIsNoticed() {
        assertThatThrownBy(() -> list(dump(DUMP.substring(0, 17)))).hasMessageContaining("The file was cut off");
        assertThatThrownBy(() -> list(dump(DUMP.substring(0, 30)))).hasMessageContaining("no item begins at byte 21");
    }

    @Test
    void aKeyInADumpMayHaveAnyByteExceptALineFeed() throws Exception {
        StringBuilder text = new StringBuilder();
        IntStream.range(0, 256).filter(b -> b != '\n').forEach(b -> text.append("add k" + (char) b + " 0 0 0\r\n\r\n"));
        Path file = Files.writeString(directory.resolve("dump"), text, StandardCharsets.ISO_8859_1);

        assertThat(list(new MemcachedDump(new Input(file), OptionalLong.empty(), tally)))
                .hasSize(255);
    }

    @Test
    void itemsOfADumpThatCannotBeCopiedAreCounted() throws Exception {
        assertThat(list(dump("add wide 18446744073709551615 0 1\r\nx\r\nadd a:b 0  1\r\nx\r\nadd k 0 0 1\r\nx\r\n")))
                .containsExactly("k|0|never|x");
        assertThat(tally.toString())
                .contains("1 with flags of more than 32 bits (such as wide)", "1 whose expiry memcached-tool 1.5.9");
        assertThat(tally.isComplete()).isFalse();
    }

    @Test
    void itemsThatMayHaveTheStartOfMemcachedAsExpiryAreNotLostSilently() throws Exception {
        String old = "add a 0 1500000900 1\r\nx\r\nadd b 0 1500000000 1\r\nx\r\nadd c 0 1500000000 1\r\nx\r\n";

        assertThat(list(dump(old))).isEmpty();
        assertThat(tally.toString())
                .contains("1 expired or deleted, 2 that expired at 2017-07-14T02:40:00Z or never expire")
                .contains("--no-expiry 1500000000");
        assertThat(tally.isComplete()).isFalse();
        assertThat(list(dump(old, OptionalLong.of(1_500_000_000)))).containsExactly("b|0|never|x", "c|0|never|x");
    }

    @Test
    void aPastExpiryIsRealIfItCannotBeTheStartOfMemcached() throws Exception {
        String expired = "add a 0 1500000000 1\r\nx\r\n";
        list(dump(expired + "add b 0 0 1\r\nx\r\n"));
        list(dump(expired, OptionalLong.of(0)));
        MemcachedDump writtenEarlier = dump(expired);
        Files.setLastModifiedTime(directory.resolve("dump"), FileTime.fromMillis(1_400_000_000_000L));
        list(writtenEarlier);

        assertThat(tally).hasToString("Items copied: 0. Not copied: 3 expired or deleted.");
        assertThat(tally.isComplete()).isTrue();
    }

    @Test
    void aDumpWithOtherLineEndsIsRefused() {
        assertThatThrownBy(() -> list(dump(DUMP.replace("\r\n", "\n"))))
                .hasMessageContaining("the value of a b does not have the length that stands before it");
    }

    @Test
    void aBusyCrawlerIsAskedAgain() throws Exception {
        answer(
                "lru_crawler metadump hash",
                "BUSY currently processing crawler request",
                "ERROR locked try again later",
                "OK\r\nERROR locked try again later",
                "OK\r\nkey=a exp=-1 la=1\nEND");
        assertThat(ofMemcached()).containsExactly("a|0|never|");
    }

    @Test
    void aServerWithAnUnknownReleaseMayListItsKeysOnlyByTheirLastUse() throws Exception {
        answer("version", "VERSION UNKNOWN");
        answer("lru_crawler metadump hash", "BADCLASS invalid class id");
        answer("lru_crawler metadump all", "key=a exp=-1 la=1 cas=2 fetch=no\nEND");
        assertThat(ofMemcached()).containsExactly("a|0|never|");
    }

    @Test
    void anEmptyMemcachedHasNoKeys() throws Exception {
        answer("lru_crawler metadump hash", "NOTSTARTED no items to crawl");
        assertThat(ofMemcached()).isEmpty();
    }

    @Test
    void keysThatACachedumpLacksAreCounted() throws Exception {
        answer("version", "VERSION 1.4.15");
        answer("stats", stats(5, 5));
        answer("stats items", "STAT items:1:number 5\r\nEND");
        answer("stats cachedump 1 0", "ITEM a [1 b; 900 s]\r\nITEM line\nfeed [1 b; 900 s]\r\nEND");

        assertThat(ofMemcached()).containsExactly("a|0|never|");
        assertThat(tally.toString()).contains("4 not listed by memcached (before 1.4.31 it lists only 2 MiB");
        assertThat(tally.isComplete()).isFalse();
    }

    @Test
    void aKeyThatIsListedTwiceDoesNotHideAMissingKey() throws Exception {
        answer("version", "VERSION 1.5.22");
        answer("stats", stats(2, 2));
        answer("lru_crawler metadump all", "key=a exp=-1 la=1\nkey=a exp=-1 la=2\nEND");
        ofMemcached();
        assertThat(tally.toString()).contains("1 not listed by memcached (before 1.6.9 it may skip");
    }

    @Test
    void keysThatMemcachedCutsOffOrGarblesAreNotTakenForDeleted() throws Exception {
        answer("version", "VERSION 1.5.4");
        answer("stats", stats(2, 2));
        answer("lru_crawler metadump all", "key=cut exp=-1 la=1\nkey=%FE%F exp=-1 la=1\nEND");
        try (ScriptedServer server = memcached()) {
            new MemcachedKeys(Memcached.at(server.target()), tally, 1).list((item, bytes, done, all) -> tally.gone(1));
        }
        assertThat(tally.toString()).contains("2 not listed by memcached");
    }

    @Test
    void expiredAndNewItemsDoNotCountAsMissingInAList() throws Exception {
        List<String> stats = new ArrayList<>(List.of(stats(5, 5)));
        try (ScriptedServer server = new ScriptedServer(request -> switch (request) {
            case "stats" -> stats.get(0);
            case "lru_crawler metadump all" -> {
                stats.set(0, stats(7, 7)); // clients store two items
                yield "key=a exp=-1 la=1\nEND";
            }
            default -> {
                stats.set(0, stats(3, 7)); // the crawler removes four expired items
                yield "OK";
            }
        })) {
            list(new MemcachedKeys(new Memcached(server.target(), "1.5.22", 900, 0, true), tally, 1));
        }
        assertThat(tally.isComplete()).as("%s", tally).isTrue();
    }

    @Test
    void aConnectionThatMemcachedHasClosedIsOpenedAgain() throws Exception {
        answer("mg k v f t u", "VA 1 f0 t-1\r\nx");
        try (ScriptedServer server = memcached();
                MemcachedValues values = new MemcachedValues(Memcached.at(server.target()))) {
            values.read(List.of(KEY));
            server.disconnect();
            assertThat(values.read(List.of(KEY)).get(0).item().value()).containsExactly('x');
        }
    }

    /** If the import continued, it would believe that clients have deleted all items. */
    @Test
    void aRestartOfMemcachedEndsTheImport() throws Exception {
        try (ScriptedServer server = memcached();
                MemcachedValues values = new MemcachedValues(Memcached.at(server.target()))) {
            answer("stats", "STAT time 1010\r\nSTAT uptime 2\r\nEND");
            assertThatThrownBy(() -> values.read(List.of(KEY)))
                    .hasMessageEndingWith("it was restarted during the import");
        }
    }

    @Test
    void anItemThatHasOutlivedItsListedExpiryIsLeftOutWithAReason() throws Exception {
        answer("version", "VERSION 1.5.22");
        answer("get k", "VALUE k 0 1\r\nx\r\nEND");
        try (ScriptedServer server = memcached();
                MemcachedValues values = new MemcachedValues(Memcached.at(server.target()))) {
            ItemRecord touched = new ItemRecord(KEY.key(), 0, 1_000, false, new byte[0]);
            assertThat(values.read(List.of(touched)).get(0).leftOut()).contains("time to live that has changed");
        }
    }

    /** The cluster has all items of its nodes, so the import would seem to be complete. */
    @Test
    void aNodeOfAClusterIsRefused() {
        answer("stats settings", "STAT maxbytes 1024\r\nSTAT cluster_name shop\r\nSTAT node_id 1\r\nEND");
        assertThatThrownBy(this::ofMemcached)
                .hasMessageMatching("127.0.0.1:\\d+ is a node of the cluster shop, and not a memcached\\. .*");
    }

    @Test
    void aProxyIsRefused() {
        answer("stats settings", "STAT proxy_enabled yes\r\nEND");
        assertThatThrownBy(this::ofMemcached).hasMessageContaining("in proxy mode");
    }

    @Test
    void aServerThatCannotListItsKeysIsNamed() {
        answer("lru_crawler metadump hash", "ERROR metadump not allowed");
        assertThatThrownBy(this::ofMemcached).hasMessageEndingWith("because it runs with -X");
        answer("version", "HTTP/1.1 400 Bad Request");
        assertThatThrownBy(this::ofMemcached)
                .hasMessageMatching("127.0.0.1:\\d+: it is no memcached .* it answers \"HTTP.*");
    }
}
