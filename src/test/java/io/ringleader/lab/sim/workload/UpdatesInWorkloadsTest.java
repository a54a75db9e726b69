package io.ringleader.lab.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.TimeFaults;
import io.ringleader.mark.Marks;
import io.ringleader.node.OneThreadCluster;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the workloads whose transactions count, extend and touch. They fail by themselves if an answer or an effect is wrong. */
class UpdatesInWorkloadsTest {
    private final Coverage coverage = new Coverage();
    private final Random random = new Random(1);
    private final OneThreadCluster cluster = OneThreadCluster.running(1);

    private void run(Clients clients, long millis, Sight... expected) {
        cluster.runMillis(1_000);
        clients.start(1);
        cluster.runMillis(millis);
        clients.stop();
        cluster.runUntil(clients::isAnswered, 1_000, "all commands are answered");
        clients.verify(1);
        assertThat(expected).allMatch(sight -> coverage.count(sight.toString()) > 0);
    }

    @Tag("check")
    @Test
    void aTransferTakesEffectOnceAndNeverOverdraws() {
        run(new Accounts(cluster, random, coverage, 0), 3_000, Sight.BANK_COUNTED, Sight.BANK_OVERDRAWN);
    }

    @Tag("check")
    @Test
    void theOnlyWriterOfSomeKeysCanPredictEachAnswerAndCasId() {
        run(
                new WholeTransactions(cluster, random, coverage, false),
                15_000,
                Sight.UPDATE_MISTAKEN,
                Sight.TOUCH_KEPT_CAS_ID);
    }

    /** The clients hardly pause, so a transaction takes effect between the keys of a request about once a second. */
    @Tag("check")
    @Test
    void quietGetsOfBusyClientsShowWholeTransactions() {
        WholeTransactions clients = new WholeTransactions(cluster.withLatency(), random, coverage, false);
        clients.pauseMaxMillis = 2;
        run(clients, 10_000, Sight.WHOLE_QUIET_GETS);
    }

    @Tag("check")
    @Test
    void getsInSeveralPartsShowWholeTransactions() {
        Marks.Simulator shortBursts = new Marks.Simulator() {
            @Override
            public void reached(String place) {
                coverage.saw(place);
            }

            @Override
            public int size(String name, int least, int usual) {
                return name.equals("keys in a burst of a get") ? least : usual;
            }
        };
        Marks.simulate(shortBursts, () -> {
            OneThreadCluster small = OneThreadCluster.running(1).withLatency();
            WholeTransactions clients = new WholeTransactions(small, random, coverage, false);
            clients.pauseMaxMillis = 2;
            clients.start(1);
            small.runMillis(10_000);
        });
        assertThat(coverage.count("a get is divided into parts")).isPositive();
    }

    @Test
    void updatesOfListsAndRegistersAreStrictlySerializable() {
        run(new SharedLists(cluster, random, coverage), 3_000, Sight.TRANSACTION_DONE, Sight.TRANSACTION_REFUSED);
    }

    /** The time is enough for each command with each kind of exptime. */
    @Tag("check")
    @Test
    void anItemEndsWhenItShouldWhileWallClocksJump() {
        jumpAgainAndAgain();
        run(
                new Lifetimes(cluster, random, coverage, new PartitionAges(new Scene(cluster))),
                30_000,
                Sight.ITEM_EXPIRED);
    }

    private void jumpAgainAndAgain() {
        cluster.skew(cluster.anyNode(random), TimeFaults.anyOffsetMillis(random));
        cluster.world().after(random.nextInt(500), this::jumpAgainAndAgain);
    }

    @Test
    void onlyAnUnknownOutcomeExplainsABalanceThatNoAnswerHasConfirmed() {
        Balances balances = new Balances(100);
        balances.begin(Map.of("a", -10)).onAnswer("STORED");
        balances.begin(Map.of("a", -20)).onAnswer("NOT_STORED");
        balances.begin(Map.of("a", -5)).onAnswer("SERVER_ERROR outcome unknown");
        Balances.Request read = balances.begin(Map.of());
        assertThat(read.violation("a", "90 ")).isEmpty();
        assertThat(read.violation("a", "85 ")).isEmpty();
        assertThat(read.violation("a", "100")).isPresent();
        assertThat(read.violation("a", "80 ")).isPresent();
        assertThat(balances.begin(Map.of("a", -85)).mayOverdraw()).isFalse();
        assertThat(balances.begin(Map.of("a", -1)).mayOverdraw()).isTrue();
    }
}
