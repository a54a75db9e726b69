package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.SpareHeap;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HeapLimitsTest {
    private static final long MIB = 1L << 20;
    private static final int PARTITIONS = 16;
    private static final int PEERS = 2;

    private static Limits written(String limits) throws ConfigException {
        String text = """
                [cluster]
                name = "demo"
                replicas = 1
                [[node]]
                id = 1
                client = "127.0.0.1:1"
                peer = "127.0.0.1:2"
                data = "data"
                [limits]
                """;
        return ConfigFile.parse(text + limits, Path.of("demo.toml")).limits();
    }

    private static Limits fit(Limits written, long partitions, int peers, long heapBytes) {
        return new HeapLimits(written, partitions, peers, false).fit(heapBytes);
    }

    private static long spareBytes(Limits limits, int peers, long itemBytes, long connections) {
        SpareHeap spare = limits.budgets().newSpareHeap(limits, peers);
        spare.onUsed(itemBytes, connections);
        return spare.freeBytes();
    }

    @Test
    void theBudgetsLendOnlyWhileItemsAndConnectionsNeedIt() throws ConfigException {
        Limits limits = fit(written(""), PARTITIONS, PEERS, 256 * MIB);
        long ownBytes = limits.itemHeapBytes() - limits.loanBytes();
        long allBytes = limits.budgets().spareHeapBytes(PEERS);

        assertThat(spareBytes(limits, PEERS, ownBytes, limits.maxConnections())).isEqualTo(allBytes);
        assertThat(spareBytes(limits, PEERS, ownBytes + 1, limits.maxConnections()))
                .isLessThan(allBytes);
        assertThat(spareBytes(limits, PEERS, ownBytes + 1, 0)).isGreaterThan(allBytes);
    }

    @Test
    void aFullCacheInASmallContainerKeepsSpareHeapOnlyForTransactions() {
        HeapLimits cache = new HeapLimits(Limits.usual(256 * MIB, 5 * MIB, 16_384), PARTITIONS, 0, true);

        Limits small = cache.inSmallContainer().fit(192 * MIB);

        assertThat(small.itemHeapBytes()).isGreaterThan(cache.fit(192 * MIB).itemHeapBytes() * 5 / 4);
        assertThat(spareBytes(small, 0, small.itemHeapBytes(), small.maxConnections()))
                .isEqualTo(small.budgets().openTransactions().spareHeapBytes());
    }

    @Test
    void aCacheWithSmallBudgetsLeavesTheirRoomToTheCollector() {
        HeapLimits cache = new HeapLimits(Limits.usual(512 * MIB, MIB, 16_384), PARTITIONS, 0, true);

        assertThat(cache.inSmallContainer().fit(192 * MIB).loanBytes()).isZero();
        assertThat(cache.inSmallContainer().fit(478 * MIB).itemHeapBytes()).isGreaterThanOrEqualTo(335 * MIB);
    }

    @Test
    void sharingLowersNoLimitOfACacheAndItsItemsFitWithoutSharing() {
        for (long heapBytes = 32 * MIB; heapBytes < 4_096 * MIB; heapBytes += heapBytes / 16) {
            for (long itemMaxBytes : new long[] {MIB, 5 * MIB}) {
                HeapLimits cache = new HeapLimits(Limits.usual(256 * MIB, itemMaxBytes, 16_384), PARTITIONS, 0, true);
                Limits usual = cache.fit(heapBytes);

                Limits small = cache.inSmallContainer().fit(heapBytes);

                assertThat(small.itemHeapBytes())
                        .isBetween(usual.itemHeapBytes(), HeapLimits.itemHeapMaxBytes(usual, PARTITIONS, 0));
                assertThat(small.itemMaxBytes()).isEqualTo(usual.itemMaxBytes());
                assertThat(small.maxConnections()).isEqualTo(usual.maxConnections());
                assertThat(small.budgets().openTransactions())
                        .isEqualTo(usual.budgets().openTransactions());
            }
        }
    }

    @Test
    void aFullCacheLeavesTheBudgetsAlone() throws ConfigException {
        assertThat(new HeapLimits(written(""), PARTITIONS, PEERS, true)
                        .fit(256 * MIB)
                        .loanBytes())
                .isZero();
    }

    @Test
    void clientsGetTheHeapThatTheItemsMayNotUse() throws ConfigException {
        Limits limits = fit(written("memory_bytes = 50_000_000\n"), PARTITIONS, PEERS, 256 * MIB);

        assertThat(limits.maxConnections()).isEqualTo(10_000);
        assertThat(limits.itemHeapBytes()
                        - limits.loanBytes()
                        + limits.budgets().heapBytes(PARTITIONS, PEERS))
                .isLessThan(256 * MIB * 9 / 10);
    }

    @Test
    void withoutSettingsMostOfTheHeapHoldsItems() throws ConfigException {
        for (long heapMiB : new long[] {256, 512, 1_024, 16_384}) {
            Limits inForce = fit(written(""), PARTITIONS, PEERS, heapMiB * MIB);
            assertThat(inForce.memoryBytes()).isBetween(heapMiB * MIB / 2, heapMiB * MIB * 9 / 10);
            assertThat(inForce.walMaxBytes()).isGreaterThan(inForce.memoryBytes() * 2 / 3);
        }
    }

    @Test
    void theLogsOfAllPartitionsAreSmallerThanTheirItems() throws ConfigException {
        for (long heapMiB : new long[] {64, 256, 1_024}) {
            Limits inForce = fit(written(""), PARTITIONS, PEERS, heapMiB * MIB);
            long logBytes =
                    PARTITIONS * (Limits.LOG_GROWTH_MAX * inForce.snapshotLogBytes() + inForce.logMemoryBytes());
            assertThat(logBytes).isLessThan(inForce.memoryBytes());
        }
    }

    @Test
    void itemsAndAllBudgetsFitIntoEveryHeap() throws ConfigException {
        for (long heapMiB = 32; heapMiB < 100_000; heapMiB += heapMiB / 8) {
            for (int peers : new int[] {0, 2, 8, 50}) {
                Limits inForce = fit(written(""), PARTITIONS, peers, heapMiB * MIB);
                assertThat(inForce.itemHeapBytes()
                                - inForce.loanBytes()
                                + inForce.budgets().heapBytes(PARTITIONS, peers))
                        .as("%d MiB, %d peers", heapMiB, peers)
                        .isLessThan(heapMiB * MIB * 9 / 10);
            }
        }
    }

    @Test
    void aSmallHeapLowersTheLargestValueButNotTheLargestFrame() throws ConfigException {
        Limits small = fit(written(""), PARTITIONS, PEERS, 64 * MIB);
        assertThat(small.itemMaxBytes()).isBetween(100_000L, MIB - 1);
        assertThat(small.frameMaxBytes()).isEqualTo(written("").frameMaxBytes());
        assertThat(fit(written(""), PARTITIONS, PEERS, 128 * MIB).itemMaxBytes())
                .isEqualTo(MIB);
    }

    /** Release 0.3.0 stored 8,360,000 items in the 1,542 MiB that it had for them. */
    @Test
    void twoGibibytesHaveRoomForEightMillionItems() throws ConfigException {
        assertThat(fit(written(""), PARTITIONS, PEERS, 2_048 * MIB).itemHeapBytes())
                .isGreaterThan(1_542 * MIB * 8_000 / 8_360);
    }

    @Test
    void theLogHasRoomForManyOrLargePartitionsUnlessTheFileLimitsIt() throws ConfigException {
        long heapBytes = 32_768 * MIB;
        assertThat(fit(written(""), 1_024, PEERS, heapBytes).walMaxBytes()).isGreaterThan(1_024 * 2 * 4 * MIB);
        Limits large = written("memory_bytes = 8_000_000_000\n");
        assertThat(fit(large, PARTITIONS, PEERS, heapBytes).walMaxBytes()).isGreaterThan(8_000_000_000L * 2 / 3);
        Limits limited = written("wal_max_bytes = 1_000_000_000\n");
        assertThat(fit(limited, PARTITIONS, PEERS, heapBytes).walMaxBytes()).isEqualTo(1_000_000_000);
    }

    @Test
    void aDiskOfFourTimesTheMemoryIsEnoughFrom64MebibytesOn() throws ConfigException {
        for (long memoryBytes = 64 * MIB; memoryBytes < 100_000 * MIB; memoryBytes += memoryBytes / 4) {
            for (int partitions : new int[] {1, PARTITIONS, 1_024}) {
                Limits inForce =
                        fit(written("memory_bytes = " + memoryBytes + "\n"), partitions, PEERS, 16 * memoryBytes);
                assertThat(inForce.diskBytes()).isBetween(3 * memoryBytes, 4 * memoryBytes);
            }
        }
    }

    @Test
    void settingsInTheFileAreUpperBounds() throws ConfigException {
        Limits little =
                written("memory_bytes = 50_000_000\nsnapshot_log_bytes = 1_000_000\nwal_max_bytes = 300_000_000\n");
        Limits inForce = fit(little, PARTITIONS, PEERS, 8_192 * MIB);
        assertThat(inForce.memoryBytes()).isEqualTo(50_000_000);
        assertThat(inForce.snapshotLogBytes()).isEqualTo(1_000_000);
        assertThat(inForce.walMaxBytes()).isEqualTo(300_000_000);
        Limits much = written("memory_bytes = 536_870_912\n");
        assertThat(fit(much, PARTITIONS, PEERS, 256 * MIB).memoryBytes()).isLessThan(192 * MIB);
    }

    @Test
    void connectionsTakeOnlyASmallPartOfTheHeap() throws ConfigException {
        assertThat(fit(written(""), PARTITIONS, PEERS, 512 * MIB).maxConnections())
                .isBetween(2_000L, 3_000L);
        assertThat(fit(written(""), PARTITIONS, PEERS, 2_048 * MIB).maxConnections())
                .isEqualTo(10_000);
    }

    @Test
    void aNodeThatNeedsMoreRoomIsAdvisedALargerHeap() throws ConfigException {
        HeapLimits limits = new HeapLimits(written(""), PARTITIONS, PEERS, false);

        assertThat(limits.heapMiBFor(limits.fit(256 * MIB).itemHeapBytes() + 1)).isGreaterThan(256);
    }

    @Test
    void theRecommendedHeapIsEnough() throws ConfigException {
        Limits much = written("memory_bytes = 536_870_912\n");
        long heapMiB = new HeapLimits(much, PARTITIONS, PEERS, false).heapMiBFor(much.memoryBytes());
        assertThat(fit(much, PARTITIONS, PEERS, heapMiB * MIB).memoryBytes()).isEqualTo(much.memoryBytes());
        assertThat(heapMiB).isLessThan(2_048);
    }
}
