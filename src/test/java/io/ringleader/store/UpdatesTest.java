package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a partition does between the vote on an update and its commit. UpdatesInOneRequestTest compares with plain commands. */
class UpdatesTest {
    private static final int MIB = 1 << 20;

    private final Participant here = new Participant();

    private static Part incr(String key, long delta) {
        return part(key).count(Op.INCR, delta);
    }

    private static Part append(String key, String value) {
        return part(key).extend(Op.APPEND, value.getBytes(ISO_8859_1), 0, value.length());
    }

    private Part[] touchLargeItems(int count) {
        here.itemMaxBytes(MIB).partitionMaxBytes(64 * MIB);
        IntStream.range(0, count).forEach(i -> here.plain(Command.set("k" + i, "x".repeat(MIB))));
        return IntStream.range(0, count).mapToObj(i -> part("k" + i).touch(5)).toArray(Part[]::new);
    }

    @Test
    void aWaiterAddsToWhatTheHolderHasWritten() {
        here.plain(Command.set("n", "1"));
        here.queue(1, incr("n", 2));
        here.queue(2, incr("n", 4));
        here.restored().tell(Op.COMMIT, 1);
        here.restored().tell(Op.COMMIT, 2);
        assertThat(here.read("n")).containsExactly("7");
    }

    @Test
    void aLockedItemRefusesNoUpdate() {
        here.plain(Command.set("n", "text"));
        here.queue(1, set("n", "1"));
        assertThat(here.queueAlone(2, incr("n", 1))).startsWith("WAITING");
        here.tell(Op.COMMIT, 1);
        assertThat(here.read("n")).containsExactly("2");
    }

    @Test
    void anAbortLeavesTheItem() {
        here.plain(Command.set("k", "a"));
        here.queue(1, append("k", "b"));
        here.tell(Op.ABORT, 1);
        assertThat(here.read("k")).containsExactly("a");
    }

    @Test
    void aRenewalLastsFromItsCommitEvenIfTheItemHasExpiredSinceTheVote() {
        here.plain(Command.set("lock", 0, 1, "me"));
        long token = here.cas("lock");
        here.queue(1, part("lock").cas(token).touch(10));
        here.advanceMillis(5_000).plain(Command.delete("other"));
        here.restored().tell(Op.COMMIT, 1);
        here.advanceMillis(9_000).plain(Command.delete("other"));
        assertThat(here.cas("lock")).isEqualTo(token);
        here.advanceMillis(2_000).plain(Command.delete("other"));
        assertThat(here.read("lock")).containsExactly("MISS");
    }

    @Test
    void aCounterThatExpiresBeforeTheCommitStaysExpired() {
        here.plain(Command.set("n", 0, 1, "1"));
        here.queue(1, incr("n", 1));
        here.advanceMillis(2_000).tell(Op.COMMIT, 1);
        assertThat(here.read("n")).containsExactly("MISS");
    }

    @Test
    void aDelayedFlushRemovesThePreparedResult() {
        here.plain(Command.set("n", "1"), Command.set("lock", "me"), Command.flushAll(1));
        here.queue(1, incr("n", 1), part("lock").touch(100));
        here.advanceMillis(1_500).tell(Op.COMMIT, 1);
        assertThat(here.read("n", "lock")).containsOnly("MISS");
    }

    @Test
    void aTinyRequestCannotCopyManyLargeItems() {
        Part[] touches = touchLargeItems(3);
        assertThat(here.queue(1, touches)).isEqualTo("TOO_LARGE");
        assertThat(here.queue(2, touches[0], touches[1])).isEqualTo("YES");
    }

    @Test
    void largeCopiesNeedFreeMemory() {
        Part[] touches = touchLargeItems(1);
        here.partitionMaxBytes(here.store.usedBytes() + 100);
        assertThat(here.queue(1, touches)).isEqualTo("OUT_OF_MEMORY");
        assertThat(here.queueAlone(2, touches)).as("keeps no copy").isEqualTo("YES");
    }

    @Test
    void noValueBeyondTheLimitIsParsed() {
        Part[] touches = touchLargeItems(3);
        assertThat(here.queue(1, touches[0], touches[1], incr("k2", 1))).isEqualTo("TOO_LARGE");
    }

    @Test
    void aTouchCountsAsAnAccess() {
        here.plain(Command.set("k", "v"));
        here.queueAlone(1, part("k").touch(60));
        assertThat(here.wasRead("k")).isTrue();
    }

    @Test
    void aFullPartitionStillCounts() {
        here.plain(Command.set("n", "1"));
        here.partitionMaxBytes(here.store.usedBytes());
        assertThat(here.queue(1, incr("n", 1))).isEqualTo("YES");
    }
}
