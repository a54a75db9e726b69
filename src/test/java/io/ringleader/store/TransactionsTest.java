package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.ReadKeys;
import io.ringleader.store.item.Item;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionsTest {
    private final Participant here = new Participant();

    // ---- one participant

    @Test
    void nothingIsDoneIfOneConditionDoesNotHold() {
        here.plain(Command.set("alice", "100"));
        assertThat(here.alone(1, set("new", "x"), set("alice", "90").cas(12345)))
                .isEqualTo("NO 1");
        assertThat(here.alone(2, set("alice", "x").absent())).isEqualTo("NO 0");
        assertThat(here.alone(3, set("missing", "x").present())).isEqualTo("NO 0");
        assertThat(here.alone(4, part("missing").cas(1), set("new", "x"))).isEqualTo("NO 0");
        assertThat(here.read("new", "alice")).containsExactly("MISS", "100");
    }

    @Test
    void aNamedTransactionIsDoneOnce() {
        assertThat(here.alone(1, part("transfer").once(0), set("k", "1").absent()))
                .isEqualTo("YES");
        assertThat(here.alone(2, part("transfer").once(0), set("k", "1").absent()))
                .isEqualTo("DONE 0");
        here.plain(Command.set("transfer", "mine"));
        assertThat(here.alone(3, part("transfer").once(0), set("k", "2"))).isEqualTo("NO 0");
        assertThat(here.read("k")).containsExactly("1");
    }

    @Test
    void anItemIsTheSameUntilAnythingThatClientsSeeChanges() {
        here.plain(Command.set("k", 7, 1_000, "v"));
        long digest = here.digest("k");
        assertThat(here.alone(1, part("k").same(digest))).isEqualTo("YES");
        here.plain(Command.touch("k", 2_000));
        assertThat(here.alone(2, part("k").same(digest))).isEqualTo("NO 0");
        assertThat(here.alone(3, part("missing").same(digest))).isEqualTo("NO 0");
    }

    // ---- locks

    @Test
    void aReadByALeaseStopsEvenAtAKeyThatHasBeenLockedForTooLong() {
        here.prepare(1, set("k", "v"));
        here.advanceMillis(3_600_000).plain();
        assertThat(here.read("k")).containsExactly("LOCKED");
        byte[] get = Command.encode(List.of(Command.get("k")));
        assertThat(here.store
                        .read(
                                here.nowMillis(),
                                get,
                                1,
                                new ByteWriter(),
                                1_000,
                                ReadKeys.of(get),
                                false,
                                Long.MAX_VALUE)
                        .answered())
                .isZero();
    }

    @Test
    void aComparedItemExpiresOnlyAfterTheTransaction() {
        here.plain(Command.set("k", 0, 1, "v"));
        here.prepare(1, part("k").present());
        here.advanceMillis(1_500).plain();
        assertThat(here.read("k")).containsExactly("WAITS");
        assertThat(here.prepare(2, part("k").absent())).isEqualTo("BUSY");
        here.tell(Op.COMMIT, 1);
        assertThat(here.read("k")).containsExactly("MISS");
    }

    // ---- plain commands beside transactions

    @Test
    void aBatchIsExecutedUpToTheFirstLockedKey() {
        here.prepare(1, set("locked", "x"));
        assertThat(here.plain(Command.set("a", "1"), Command.set("locked", "2"), Command.set("b", "3")))
                .containsExactly("STORED");
        assertThat(here.lastApplied.answered()).isEqualTo(1);
        long keyHash = here.lastApplied.lockedKey().orElseThrow();
        assertThat(here.store.isLocked(keyHash)).isTrue();
        assertThat(here.read("a", "b")).containsExactly("1", "MISS");
        here.tell(Op.COMMIT, 1);
        assertThat(here.store.isLocked(keyHash)).isFalse();
    }

    @Test
    void aFlushRemovesPreparedChanges() {
        here.plain(Command.set("compared", "v"), Command.set("free", "v"), Command.flushAll(1));
        here.prepare(1, part("compared").present(), set("changed", "x"));
        here.advanceMillis(1_500);
        assertThat(here.plain(Command.set("later", "v"))).containsExactly("STORED");
        assertThat(here.read("free", "compared", "changed")).containsExactly("MISS", "WAITS", "WAITS");
        assertThat(here.prepare(2, set("latest", "v"))).isEqualTo("YES");
        here.restored().tell(Op.COMMIT, 1);
        here.tell(Op.COMMIT, 2);
        assertThat(here.read("compared", "changed", "later", "latest")).containsExactly("MISS", "MISS", "v", "v");
    }

    // ---- room

    @Test
    void preparedChangesHaveTheirRoom() {
        here.partitionMaxBytes(2 * (Item.OVERHEAD_BYTES + 11));
        assertThat(here.prepare(1, set("a", "0123456789"))).isEqualTo("YES");
        assertThat(here.plain(Command.set("b", "0123456789"), Command.set("c", "0123456789")))
                .containsExactly("STORED", "OUT_OF_MEMORY");
        assertThat(here.prepare(2, set("c", "0123456789"))).isEqualTo("OUT_OF_MEMORY");
        here.tell(Op.COMMIT, 1);
        assertThat(here.read("a", "b")).containsExactly("0123456789", "0123456789");
    }

    @Test
    void aValueThatIsTooLargeIsRefused() {
        assertThat(here.prepare(1, set("a", "x".repeat(1_001)))).isEqualTo("TOO_LARGE");
    }

    // ---- outcomes

    @Test
    void aLatePrepareIsRefusedOnceTheOutcomeIsSettled() {
        assertThat(here.tell(Op.SETTLE, 1)).isEqualTo("NOTHING");
        assertThat(here.prepare(1, set("k", "v"))).isEqualTo("BUSY");
        assertThat(here.read("k")).containsExactly("MISS");
    }

    @Test
    void aPromisedTransactionCannotBeWithdrawn() {
        here.prepare(1, set("a", "v"));
        here.prepare(2, set("b", "v"));
        assertThat(here.tell(Op.WITHDRAW, 1)).isEqualTo("GONE");
        assertThat(here.tell(Op.SETTLE, 1)).isEqualTo("NOTHING");
        assertThat(here.tell(Op.SETTLE, 2)).isEqualTo("YES");
        assertThat(here.tell(Op.WITHDRAW, 2)).isEqualTo("PINNED");
        assertThat(here.tell(Op.ABORT, 2)).isEqualTo("GONE");
        assertThat(here.read("a", "b")).containsExactly("MISS", "MISS");
    }

    @Test
    void anOutcomeIsRememberedUntilAllHaveFinished() {
        here.prepare(1, set("k", "v"));
        here.tell(Op.COMMIT, 1);
        here.prepare(2, 1, new int[] {7, 8}, set("l", "v"));
        assertThat(here.tell(Op.SETTLE, 1)).isEqualTo("COMMITTED");
        here.tell(Op.COMMIT, 2);
        here.prepare(3, 3, new int[] {7, 8}, set("m", "v"));
        assertThat(here.store.unsettled())
                .extracting(each -> each.id().number())
                .containsExactly(3L);
        here.tell(Op.ABORT, 3);
        here.prepare(4, set("m", "v"));
        here.tell(Op.COMMIT, 4);
        here.forget(4, true);
        assertThat(here.store.unsettled()).isEmpty();
    }

    @Test
    void aSnapshotHoldsTheStateOfTransactions() {
        here.prepare(1, set("committed", "v"));
        here.tell(Op.COMMIT, 1);
        here.prepare(2, set("prepared", "v"), part("compared").absent());
        here.tell(Op.SETTLE, 3);
        here.plain(Command.set("compared", "x"));
        here.restored();
        assertThat(here.tell(Op.SETTLE, 1)).isEqualTo("COMMITTED");
        assertThat(here.read("prepared", "compared")).containsExactly("WAITS", "MISS");
        assertThat(here.prepare(3, set("new", "v"))).isEqualTo("BUSY");
        assertThat(here.tell(Op.COMMIT, 2)).isEqualTo("COMMITTED");
        assertThat(here.prepare(4, set("compared", "v"))).isEqualTo("BUSY");
        assertThat(here.read("prepared")).containsExactly("v");
    }

    @Test
    void aRepeatedBatchThatWasCutIsAnsweredAsBefore() {
        here.prepare(1, set("locked", "x"));
        byte[] batch = Command.batch(1, 5, 900, List.of(Command.incr("n", 1), Command.set("locked", "2")));
        byte[] entry = Command.stamped(batch, here.nowMillis());
        for (int times = 0; times < 2; times++) {
            ByteWriter results = new ByteWriter();
            AppliedEntry applied = here.store.apply(here.store.appliedIndex() + 1, entry, results);
            assertThat(Results.decode(results)).containsExactly("NOT_FOUND");
            assertThat(applied.answered()).isEqualTo(1);
        }
    }

    @Tag("check")
    @Test
    void randomTransactionsBehaveLikeThePlainModel() {
        for (long seed = 0; seed < 300; seed++) {
            long each = seed;
            assertThatCode(() -> TransactionsBesideModel.run(each))
                    .as("seed %s", seed)
                    .doesNotThrowAnyException();
        }
    }
}
