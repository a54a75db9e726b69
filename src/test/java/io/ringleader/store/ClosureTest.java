package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Closure;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.ReadKeys;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClosureTest {
    private final Participant here = new Participant();

    private boolean isFinal() {
        return here.store.isFinal();
    }

    @Test
    void aClosedPartitionRefusesWrites() {
        here.plain(Command.set("k", "old"));
        here.close(32);
        assertThat(here.plain(Command.set("k", "new"), Command.flushAll(0))).containsExactly("CLOSED", "CLOSED");
        assertThat(here.listed()).containsExactly("k=old");
    }

    @Test
    void aClosedPartitionRefusesReads() {
        here.plain(Command.set("k", "old"));
        here.close(32);
        assertThat(here.read("k", "missing")).containsExactly("CLOSED", "CLOSED");
    }

    @Test
    void aClosedPartitionRefusesNewTransactions() {
        here.close(32);
        assertThat(here.alone(1, Participant.set("k", "1"))).isEqualTo("CLOSED");
        assertThat(here.run(2, new int[] {7}, Command.set("k", "2"))).containsExactly("CLOSED");
        assertThat(here.raiseCas(99)).isEqualTo("CLOSED");
    }

    @Test
    void aPartitionIsFinalOnlyWhenItsPreparedTransactionsHaveEnded() {
        here.prepare(1, Participant.set("committed", "1"));
        here.run(2, new int[] {7, 8}, Command.set("aborted", "2"));
        here.close(32);
        here.tell(Op.COMMIT, 1);
        assertThat(isFinal()).isFalse();
        here.tell(Op.ABORT, 2);
        assertThat(isFinal()).isTrue();
        assertThat(here.listed()).containsExactly("committed=1");
    }

    @Test
    void noWaiterGetsItsLockAfterTheClosure() {
        here.queue(1, Participant.set("k", "holder"));
        here.queueAlone(2, Participant.set("k", "waiter"));
        here.close(32);
        assertThat(here.notices()).containsExactly("2 BUSY");
        here.tell(Op.COMMIT, 1);
        assertThat(here.listed()).containsExactly("k=holder");
    }

    @Test
    void theTimeOfAClosedPartitionStandsStill() {
        here.plain(Command.set("k", 0, 1, "v"), Command.flushAll(2));
        here.close(32);
        here.advanceMillis(5_000).close(32);
        assertThat(here.listed()).containsExactly("k=v");
    }

    /** Leaves more expired and flushed items than a few entries remove. */
    private void hideManyItems() {
        for (String prefix : List.of("expired", "page")) {
            here.plain(IntStream.range(0, 2_000)
                    .mapToObj(i -> Command.set(prefix + i, 0, prefix.equals("page") ? 0 : 1, "v"))
                    .toArray(Command[]::new));
        }
        here.advanceMillis(2_000).flushCache(0, new CachePrefixes(List.of("page")));
    }

    @Test
    void aClosedPartitionKeepsItsExpiredAndFlushedItems() {
        hideManyItems();
        here.close(32);
        long items = here.store.itemCount();
        here.close(32);
        assertThat(here.store.itemCount()).isEqualTo(items).isGreaterThan(2_000);
        assertThat(isFinal()).isTrue();
    }

    @Test
    void afterAnOldClosureAPartitionIsFinalWhenItHasRemovedItsHiddenItems() {
        hideManyItems();
        here.closeWithoutKeepingItems(32);
        for (int entries = 0; entries < 100 && !isFinal(); entries++) {
            here.close(32);
        }
        assertThat(isFinal()).isTrue();
        assertThat(here.store.itemCount()).isZero();
    }

    @Test
    void anEvictionThatWasChosenBeforeTheClosureHasNoEffect() {
        here.store.cached().use(new CachePrefixes(List.of("k")), hash -> {});
        here.plain(Command.set("k", "v"));
        byte[] eviction = Victims.choose(List.of(here.store), _ -> here.nowMillis(), 1, false, 100)
                .get(7)
                .payload(here.nowMillis());
        here.close(32);
        here.store.apply(here.store.appliedIndex() + 1, eviction, new ByteWriter());
        assertThat(here.listed()).containsExactly("k=v");
    }

    @Test
    void theFirstClosureStays() {
        here.close(32);
        here.close(64);
        assertThat(here.store.closure()).contains(new Closure(32, false, true));
    }

    @Test
    void aSnapshotKeepsTheClosure() {
        here.close(32);
        assertThat(here.restored().store.closure()).contains(new Closure(32, false, true));
    }

    @Test
    void aPartitionStaysOpenIfTheRingHasChangedSinceTheCheck() {
        here.control(out -> CommandWriter.ring(out, 2, new byte[] {2}));
        assertThat(here.close(32)).isEqualTo("EXISTS");
        assertThat(here.store.closure()).isEmpty();
    }

    @Test
    void aClosedPartitionKeepsTheRingThatWasChecked() {
        here.control(out -> CommandWriter.ring(out, 1, new byte[] {1}));
        here.close(32);
        assertThat(here.control(out -> CommandWriter.ring(out, 2, new byte[] {2})))
                .isEqualTo("CLOSED");
        assertThat(here.store.ring().version()).isOne();
    }

    @Test
    void aReadLeaseDoesNotCoverAnUnappliedClosure() {
        here.close(32);
        ReadKeys keys = ReadKeys.of(Command.encode(List.of(Command.get("k"))));
        keys.search(here.lastEntry, 0, here.lastEntry.length);
        assertThat(keys.mayAnyChange()).isTrue();
    }

    @Test
    void aRepeatedBatchFromBeforeTheClosureGetsItsResults() {
        here.plainOf(2, Command.set("k", "v"));
        byte[] set = here.lastEntry;
        here.close(32);
        ByteWriter results = new ByteWriter();
        here.store.apply(here.store.appliedIndex() + 1, set, results);
        assertThat(Results.decode(results)).containsExactly("STORED");
    }
}
