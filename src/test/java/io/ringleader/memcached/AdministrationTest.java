package io.ringleader.memcached;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.memcached.Administration.FixedReply;
import io.ringleader.memcached.Administration.ListItems;
import io.ringleader.memcached.Administration.ListKeys;
import io.ringleader.memcached.Administration.Shutdown;
import io.ringleader.memcached.Administration.Topic;
import io.ringleader.memcached.Administration.Watch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdministrationTest {
    private static Administration read(String line) {
        return Administration.of(List.of(line.split(" "))).orElseThrow();
    }

    private static String answer(String line) {
        return new String(((FixedReply) read(line)).line(), StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "slabs reassign 1 2",
                "slabs automove 0",
                "lru mode flat",
                "lru tune 20 40",
                "lru temp_ttl 5",
                "lru_crawler enable",
                "lru_crawler sleep 100",
                "lru_crawler crawl all",
                "lru_crawler mgdump all",
                "extstore free_memchunks 1 2",
                "refresh_certs",
                "cache_memlimit 100",
                "watch evictions",
                "watch fetchers connevents"
            })
    void commandsWithoutAMeaningHereAreRefusedWithAReason(String line) {
        assertThat(answer(line)).matches("CLIENT_ERROR [ -~]+\r\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "slabs",
                "slabs foo",
                "lru",
                "lru foo",
                "lru_crawler",
                "lru_crawler foo",
                "lru_crawler metadump",
                "extstore foo",
                "cache_memlimit",
                "cache_memlimit x",
                "cache_memlimit -1",
                "watch foo"
            })
    void commandsThatMemcachedLacksAreAnError(String line) {
        assertThat(answer(line)).isEqualTo("ERROR\r\n");
    }

    @Test
    void keysAreListedForAllClassesThereAre() {
        assertThat(read("lru_crawler metadump all")).isEqualTo(new ListKeys());
        assertThat(read("lru_crawler metadump hash")).isEqualTo(new ListKeys());
        assertThat(read("lru_crawler metadump 1")).isEqualTo(new ListKeys());
        assertThat(read("lru_crawler metadump 2,1")).isEqualTo(new ListKeys());
        assertThat(answer("lru_crawler metadump 2")).isEqualTo("OK\r\nEND\r\n");
        assertThat(answer("lru_crawler metadump 1,99")).isEqualTo("BADCLASS invalid class id\r\n");
    }

    @Test
    void aLongListOfClassesDoesNotOverflowTheStack() {
        assertThat(read("lru_crawler metadump 2" + ",1".repeat(30_000))).isEqualTo(new ListKeys());
    }

    @Test
    void aCachedumpShowsAllItemsInOneClass() {
        assertThat(cachedump("cachedump 1 0")).isEqualTo(new ListItems(Long.MAX_VALUE));
        assertThat(cachedump("cachedump 1 7")).isEqualTo(new ListItems(7));
        assertThat(cachedumpAnswer("cachedump 0 0")).isEqualTo("END\r\n");
        assertThat(cachedumpAnswer("cachedump 63 0")).isEqualTo("END\r\n");
        assertThat(cachedumpAnswer("cachedump 64 0")).isEqualTo("CLIENT_ERROR Illegal slab id\r\n");
        assertThat(cachedumpAnswer("cachedump 1")).isEqualTo("CLIENT_ERROR bad command line\r\n");
        assertThat(cachedumpAnswer("cachedump 1 4294967296")).isEqualTo("CLIENT_ERROR bad command line format\r\n");
    }

    private static Administration cachedump(String words) {
        return Administration.cachedump(List.of(words.split(" ")));
    }

    private static String cachedumpAnswer(String words) {
        return new String(((FixedReply) cachedump(words)).line(), StandardCharsets.US_ASCII);
    }

    @Test
    void aWatchWithoutAKindShowsFetchers() {
        assertThat(read("watch")).isEqualTo(new Watch(Set.of(Topic.FETCHERS)));
        assertThat(read("watch raft mutations")).isEqualTo(new Watch(Set.of(Topic.RAFT, Topic.MUTATIONS)));
    }

    @Test
    void aShutdownMayBeGraceful() {
        assertThat(read("shutdown")).isEqualTo(new Shutdown(true));
        assertThat(read("shutdown graceful")).isEqualTo(new Shutdown(true));
    }

    @Test
    void commandsAreKnownByTheirExactBytes() {
        assertThat(Administration.COMMANDS).allSatisfy(word -> {
            byte[] bytes = ("x" + word + "x").getBytes(StandardCharsets.US_ASCII);
            assertThat(Administration.isCommand(bytes, 1, word.length())).isTrue();
            assertThat(Administration.isCommand(bytes, 0, word.length())).isFalse();
            assertThat(Administration.isCommand(bytes, 1, word.length() + 1)).isFalse();
        });
    }
}
