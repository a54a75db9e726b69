package io.ringleader.lab.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StrictSerializabilityTest {
    private static ListTransaction transaction(
            long invoked, long returned, Map<String, List<Integer>> reads, Map<String, Integer> appends) {
        return new ListTransaction(invoked, returned, reads, appends);
    }

    private static boolean isRight(ListTransaction... transactions) {
        return StrictSerializability.violation(List.of(transactions)).isEmpty();
    }

    @Test
    void aTornTransactionIsWrong() {
        assertThat(isRight(
                        transaction(0, 9, Map.of(), Map.of("x", 1, "y", 2)),
                        transaction(1, 8, Map.of("x", List.of(1), "y", List.of()), Map.of())))
                .isFalse();
    }

    @Test
    void writeSkewIsWrong() {
        assertThat(isRight(
                        transaction(0, 9, Map.of("x", List.of(), "y", List.of()), Map.of("x", 1)),
                        transaction(0, 9, Map.of("x", List.of(), "y", List.of()), Map.of("y", 2)),
                        transaction(10, 11, Map.of("x", List.of(1), "y", List.of(2)), Map.of())))
                .isFalse();
    }

    /**
     * Some of these random small histories are right. The checker must judge all of them like a search that tries every
     * order.
     */
    @Test
    void smallHistoriesAreJudgedAsByTryingEveryOrder() {
        int right = 0;
        Random random = new Random(5);
        for (int i = 0; i < 10_000; i++) {
            List<ListTransaction> history = randomHistory(random);
            boolean expected = hasOrder(history, new ArrayList<>(), new HashMap<>());
            assertThat(StrictSerializability.violation(history).isEmpty())
                    .as("%s", history)
                    .isEqualTo(expected);
            right += expected ? 1 : 0;
        }
        assertThat(right).isBetween(5_000, 9_500);
    }

    /** The operations take effect one after the other. Then some reads are changed to values of another moment. */
    private static List<ListTransaction> randomHistory(Random random) {
        Map<String, List<Integer>> lists = new HashMap<>(Map.of("x", List.of(), "y", List.of()));
        List<ListTransaction> history = new ArrayList<>();
        int count = 2 + random.nextInt(4);
        List<Map<String, List<Integer>>> moments = new ArrayList<>(List.of(Map.copyOf(lists)));
        for (int i = 0; i < count; i++) {
            Map<String, List<Integer>> seen =
                    random.nextInt(3) == 0 ? moments.get(random.nextInt(moments.size())) : Map.copyOf(lists);
            Map<String, List<Integer>> reads = new HashMap<>();
            Map<String, Integer> appends = new HashMap<>();
            for (String key : List.of("x", "y")) {
                if (random.nextBoolean()) {
                    reads.put(key, seen.get(key));
                }
                if (random.nextInt(3) == 0) {
                    int element = 10 * i + key.charAt(0);
                    appends.put(key, element);
                    List<Integer> longer = new ArrayList<>(lists.get(key));
                    longer.add(element);
                    lists.put(key, longer);
                }
            }
            moments.add(Map.copyOf(lists));
            long invoked = 10L * i - random.nextInt(25);
            long returned = random.nextInt(8) == 0 ? ListTransaction.NEVER : 10L * i + 1 + random.nextInt(25);
            history.add(transaction(invoked, returned, returned == ListTransaction.NEVER ? Map.of() : reads, appends));
        }
        if (random.nextInt(3) > 0) {
            history.add(transaction(1_000, 1_001, lists, Map.of()));
        }
        return history;
    }

    private static boolean hasOrder(
            List<ListTransaction> left, List<ListTransaction> done, Map<String, List<Integer>> lists) {
        if (left.stream().noneMatch(ListTransaction::isDone)) {
            return true;
        }
        for (ListTransaction next : left) {
            boolean mayBeNext = left.stream().noneMatch(other -> other.returned() < next.invoked())
                    && next.reads().entrySet().stream()
                            .allMatch(read ->
                                    lists.getOrDefault(read.getKey(), List.of()).equals(read.getValue()));
            if (mayBeNext) {
                Map<String, List<Integer>> after = new HashMap<>(lists);
                next.appends().forEach((key, element) -> {
                    List<Integer> longer = new ArrayList<>(after.getOrDefault(key, List.of()));
                    longer.add(element);
                    after.put(key, longer);
                });
                List<ListTransaction> rest = new ArrayList<>(left);
                rest.remove(next);
                if (hasOrder(rest, done, after)) {
                    return true;
                }
            }
        }
        return false;
    }
}
