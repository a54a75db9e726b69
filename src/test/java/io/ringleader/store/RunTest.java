package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.item.Item;
import io.ringleader.store.transaction.PreparedLimit;
import io.ringleader.store.transaction.RunExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a partition executes its part of a run. A run is a pipeline of commands that take effect together. */
class RunTest {
    private static final int[] TWO = {7, 8};
    private static final String[] KEYS = {"a", "b", "c"};

    private final Participant here = new Participant();

    @Test
    void aRunIsHiddenUntilItCommits() {
        here.plain(Command.set("a", "1"), Command.set("b", "1"));
        here.run(1, TWO, Command.incr("a", 1), Command.delete("b"));
        assertThat(here.read("a", "b")).containsOnly("WAITS");
        here.tell(Op.COMMIT, 1);
        assertThat(here.read("a", "b")).containsExactly("2", "MISS");
    }

    @Test
    void nobodyMayChangeWhatARunHasOnlySeen() {
        here.plain(Command.set("a", "1"));
        here.run(1, TWO, Command.add("a", "2"));
        assertThat(here.read("a")).containsExactly("1");
        assertThat(here.plain(Command.delete("a"))).isEmpty();
    }

    @Test
    void aRunNamesTheFirstCommandWhoseKeyIsLocked() {
        here.run(1, TWO, Command.incr("a", 1), Command.set("b", "1"));
        assertThat(here.run(2, TWO, Command.set("c", "1"), Command.append("b", "2"), Command.get("a")))
                .containsExactly("BUSY 1");
        assertThat(here.read("c")).containsExactly("MISS");
    }

    @Test
    void aLargeValueIsInTheWayOnlyOfCommandsThatReturnIt() {
        String large = "x".repeat(RunExecutor.RESULTS_MAX_BYTES);
        here.itemMaxBytes(large.length()).plain(Command.set("a", large), Command.set("b", large));
        assertThat(here.run(1, TWO, Command.touch("a", 9), Command.set("a", "1"), Command.get("a"), Command.get("b")))
                .containsExactly("BUSY 3");
    }

    @Test
    void aPartitionKeepsNoLargeBuffersAfterARun() {
        here.itemMaxBytes(100_000).plain(Command.set("a", "x".repeat(100_000)));
        long before = RetainedHeap.of(List.of(here.store)).bytes();
        here.run(1, TWO, Command.touch("a", 9));
        here.tell(Op.COMMIT, 1);
        assertThat(RetainedHeap.of(List.of(here.store)).bytes() - before).isLessThan(50_000);
    }

    /** Stores 8 MB, and touches one item in each run. Returns how many runs are prepared before the first is refused. */
    private int runsBesideEachOther() {
        int items = 800;
        here.itemMaxBytes(10_000).partitionMaxBytes(100 << 20);
        for (int i = 0; i < items; i++) {
            here.plain(Command.set("k" + i, "x".repeat(10_000)));
        }
        for (int i = 0; i < items; i++) {
            if (here.run(i + 1, TWO, Command.touch("k" + i, 9)).equals(List.of("BUSY 0"))) {
                return i;
            }
        }
        return items;
    }

    @Test
    void theOldVersionsThatRunsSaveTakeASmallPartOfTheMemory() {
        assertThat(runsBesideEachOther()).isBetween(800 / PreparedLimit.SHARE - 2, 800 / PreparedLimit.SHARE + 2);
    }

    /** Otherwise the states of replicas of two releases would differ. */
    @Test
    void anEntryWithTheRulesOfEarlierReleasesIsExecutedAsTheyDo() {
        here.rules(0);
        assertThat(runsBesideEachOther()).isEqualTo(800);
    }

    @Test
    void theTimeToLiveOfARunBeginsWithItsCommit() {
        here.run(1, TWO, Command.set("lock", 0, 1, "mine"));
        here.advanceMillis(1_500).tell(Op.COMMIT, 1);
        assertThat(here.read("lock")).containsExactly("mine");
        here.advanceMillis(1_000).plain();
        assertThat(here.read("lock")).containsExactly("MISS");
    }

    @Test
    void theTimeToLiveOfAnOlderItemGoesOn() {
        here.plain(Command.set("a", 0, 2, "1"));
        here.run(1, TWO, Command.incr("a", 1));
        here.advanceMillis(1_500).tell(Op.COMMIT, 1);
        here.advanceMillis(500).plain();
        assertThat(here.read("a")).containsExactly("MISS");
    }

    @Test
    void aRunKeepsWhetherAnItemWasReadUnlessItIsReplaced() {
        here.plain(Command.set("a", "1"), Command.set("b", "1"), Command.set("c", "1"));
        here.read("a", "b");
        here.run(1, TWO, Command.incr("a", 1), Command.set("b", "2"), Command.incr("c", 1));
        here.tell(Op.COMMIT, 1);
        assertThat(List.of(here.wasRead("a"), here.wasRead("b"), here.wasRead("c")))
                .containsExactly(true, false, false);
    }

    @Test
    void aRunThatAbortsKeepsWhetherAnItemWasRead() {
        here.plain(Command.set("a", "1"), Command.set("b", "1"));
        here.read("a");
        here.run(1, TWO, Command.incr("a", 1), Command.incr("b", 1));
        here.tell(Op.ABORT, 1);
        assertThat(List.of(here.wasRead("a"), here.wasRead("b"))).containsExactly(true, false);
    }

    @Test
    void whatARunReadsCountsAsRead() {
        here.plain(Command.set("a", "1"), Command.set("b", "1"));
        here.run(1, TWO, Command.get("a"), Command.touch("b", 9), Command.set("c", "1"), Command.get("c"));
        here.tell(Op.COMMIT, 1);
        assertThat(List.of(here.wasRead("a"), here.wasRead("b"), here.wasRead("c")))
                .containsOnly(true);
    }

    @Test
    void aRunFindsRoomThatExpiredItemsHadTaken() {
        int count = 3 * Expiry.PURGED_PER_ENTRY;
        here.partitionMaxBytes(count * Item.sizeBytes(4, 1));
        for (int i = 0; i < count; i++) {
            here.plain(Command.set("old" + (char) i, 0, 1, "1"));
        }
        Command[] sets = IntStream.range(0, count)
                .mapToObj(i -> Command.set("new" + (char) i, "1"))
                .toArray(Command[]::new);
        assertThat(here.advanceMillis(2_000).run(1, TWO, sets)).containsOnly("STORED");
    }

    @Test
    void aRunOfOnePartitionTakesEffectAtOnce() {
        here.run(1, new int[] {7}, Command.set("a", "1"), Command.incr("a", 1));
        assertThat(here.read("a")).containsExactly("2");
    }

    @Test
    void aPreparedRunSurvivesInASnapshot() {
        here.run(1, TWO, Command.set("a", 0, 10, "1"), Command.get("b"));
        here.restored().advanceMillis(5_000).tell(Op.COMMIT, 1);
        here.advanceMillis(9_000).plain();
        assertThat(here.read("a")).containsExactly("1");
    }

    @Test
    void anAbortedRunLeavesTheValueEvenIfItsClientChoseTheOldCasId() {
        here.plain(withCas("old", 7));
        here.run(1, TWO, withCas("new", 7));
        here.tell(Op.ABORT, 1);
        assertThat(here.read("a")).containsExactly("old");
    }

    private static Command withCas(String value, long cas) {
        return new Command(
                Op.STORE, "a", 0, 0, 0, 0, value, new Command.General(Options.NEW_CAS, Op.SET, cas, 0, 0, 0));
    }

    private static Command any(Random random) {
        String key = KEYS[random.nextInt(KEYS.length)];
        int number = random.nextInt(100);
        return switch (random.nextInt(12)) {
            case 0, 1 -> Command.set(key, number, random.nextInt(3) * 100, "" + number);
            case 2 -> Command.add(key, "" + number);
            case 3 -> Command.replace(key, "" + number);
            case 4 -> Command.append(key, "" + number);
            case 5 -> Command.prepend(key, "" + number);
            case 6 -> Command.delete(key);
            case 7 -> Command.incr(key, number);
            case 8 -> Command.touch(key, random.nextInt(3) * 100);
            case 9 -> Command.gat(key, random.nextInt(3) * 100);
            case 10 -> Command.cas(key, random.nextInt(20), "" + number);
            default -> Command.get(key);
        };
    }

    private static Command[] some(Random random) {
        return random.ints(1 + random.nextInt(8)).mapToObj(_ -> any(random)).toArray(Command[]::new);
    }

    private static List<Object> items(Participant of) {
        List<Object> items = new ArrayList<>();
        for (String key : KEYS) {
            items.add(of.read(key).equals(List.of("MISS")) ? 0 : of.digest(key));
        }
        return items;
    }

    @Test
    void aRunDoesWhatItsCommandsWouldDoAlone() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Participant alone = new Participant();
            Participant runs = new Participant();
            for (int number = 1; number <= 5; number++) {
                Command[] commands = some(random);
                assertThat(runs.run(number, TWO, commands)).as("seed %d", seed).isEqualTo(alone.plain(commands));
                runs.tell(Op.COMMIT, number);
                assertThat(items(runs)).as("seed %d", seed).isEqualTo(items(alone));
            }
        }
    }

    @Test
    void anAbortedRunLeavesTheItemsAsTheyWere() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Participant store = new Participant();
            store.plain(some(random));
            List<Object> before = items(store);
            long bytes = store.store.usedBytes();
            store.run(1, TWO, some(random));
            store.tell(Op.ABORT, 1);
            assertThat(items(store)).as("seed %d", seed).isEqualTo(before);
            assertThat(store.store.usedBytes()).as("seed %d", seed).isEqualTo(bytes);
        }
    }

    @Test
    void aListOfItemsDoesNotShowWhatAPreparedRunHasChanged() {
        here.plain(Command.set("a", "1"), Command.set("b", "1"), Command.set("c", "1"));
        here.run(1, TWO, Command.set("a", "2"), Command.delete("b"), Command.set("d", "2"));
        assertThat(here.listed()).containsExactlyInAnyOrder("a=1", "b=1", "c=1");
        here.tell(Op.COMMIT, 1);
        assertThat(here.listed()).containsExactlyInAnyOrder("a=2", "c=1", "d=2");
    }

    @Test
    void aReplicaThatLoadsASnapshotDuringARunStaysEqual() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Participant one = new Participant();
            Participant other = new Participant();
            Command[] before = some(random);
            Command[] commands = some(random);
            long laterMillis = random.nextInt(300_000);
            byte outcome = random.nextBoolean() ? Op.COMMIT : Op.ABORT;
            for (Participant each : List.of(one, other)) {
                each.plain(before);
                each.run(1, TWO, commands);
            }
            other.restored();
            for (Participant each : List.of(one, other)) {
                each.advanceMillis(laterMillis).plain(Command.get("d"));
                each.tell(outcome, 1);
                each.advanceMillis(laterMillis / 2).plain(Command.get("d"));
            }
            assertThat(other.store.digest()).as("seed %d", seed).isEqualTo(one.store.digest());
        }
    }
}
