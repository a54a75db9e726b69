package io.ringleader.lab.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Judges histories of {@link ListTransaction}s. There must be one order of all transactions that agrees with real time.
 * In this order, each transaction must read the lists that the earlier transactions have left.
 *
 * <p>The lists show which transactions depend on each other. So a history is wrong if and only if the dependencies and
 * real time form a cycle (Adya 1999; Elle, Kingsbury and Alvaro 2020). A transaction with an unknown outcome has taken
 * effect if another transaction has read one of its elements. Stateless.
 */
public final class StrictSerializability {
    private final List<ListTransaction> transactions;
    private final Map<String, List<Integer>> longest = new HashMap<>();
    /** For each key and each element of its list: the number of the transaction that appended the element. */
    private final Map<String, Map<Integer, Integer>> writers = new HashMap<>();
    /**
     * The order that the history requires. For example, if the list at index 1 contains 2, transaction 1 must come
     * before transaction 2. A number that is higher than the numbers of all transactions stands for a moment in time,
     * see {@link #orderByTime}.
     */
    private final List<List<Integer>> before = new ArrayList<>();

    private StrictSerializability(List<ListTransaction> transactions) {
        this.transactions = transactions;
    }

    /** Returns the error, if there is one. The history must not contain transactions that certainly had no effect. */
    public static Optional<String> violation(List<ListTransaction> transactions) {
        return new StrictSerializability(transactions).judge();
    }

    private Optional<String> judge() {
        for (int i = 0; i < transactions.size(); i++) {
            before.add(new ArrayList<>());
            for (Map.Entry<String, Integer> append :
                    transactions.get(i).appends().entrySet()) {
                writers.computeIfAbsent(append.getKey(), _ -> new HashMap<>()).put(append.getValue(), i);
            }
        }
        Optional<String> wrong = orderLists();
        if (wrong.isPresent()) {
            return wrong;
        }
        orderByLists();
        orderByTime();
        return findCycle();
    }

    /**
     * Checks that all reads of a key agree: the longest list that was read must begin with each shorter list. Also
     * checks that each element was appended by a transaction, and is in the list only once. Returns the error, if there
     * is one.
     */
    private Optional<String> orderLists() {
        for (ListTransaction transaction : transactions) {
            for (Map.Entry<String, List<Integer>> read : transaction.reads().entrySet()) {
                longest.merge(read.getKey(), read.getValue(), (old, now) -> now.size() > old.size() ? now : old);
            }
        }
        for (ListTransaction transaction : transactions) {
            for (Map.Entry<String, List<Integer>> read : transaction.reads().entrySet()) {
                List<Integer> list = longest.get(read.getKey());
                if (!list.subList(0, read.getValue().size()).equals(read.getValue())) {
                    return Optional.of(read.getKey() + " was read as " + read.getValue() + " and as " + list);
                }
            }
        }
        for (Map.Entry<String, List<Integer>> each : longest.entrySet()) {
            Set<Integer> seen = new HashSet<>();
            for (int element : each.getValue()) {
                if (!writers.getOrDefault(each.getKey(), Map.of()).containsKey(element)) {
                    return Optional.of(each.getKey() + " has " + element + ", which nobody has appended");
                }
                if (!seen.add(element)) {
                    return Optional.of(each.getKey() + " has " + element + " twice");
                }
            }
        }
        return Optional.empty();
    }

    private void orderByLists() {
        for (Map.Entry<String, List<Integer>> each : longest.entrySet()) {
            List<Integer> list = each.getValue();
            for (int place = 1; place < list.size(); place++) {
                order(writer(each.getKey(), list, place - 1), writer(each.getKey(), list, place));
            }
        }
        Map<String, List<Integer>> unseen = new HashMap<>();
        longest.keySet().forEach(key -> unseen.put(key, unseenWriters(key)));
        for (int i = 0; i < transactions.size(); i++) {
            for (Map.Entry<String, List<Integer>> read :
                    transactions.get(i).reads().entrySet()) {
                String key = read.getKey();
                int length = read.getValue().size();
                if (length > 0) {
                    order(writer(key, longest.get(key), length - 1), i);
                }
                if (length < longest.get(key).size()) {
                    order(i, writer(key, longest.get(key), length));
                }
                for (int later : unseen.get(key)) {
                    order(i, later);
                }
            }
        }
    }

    /**
     * Returns the transactions that certainly appended an element to this list, although no client has read this
     * element. Such an element comes after all elements that were read.
     */
    private List<Integer> unseenWriters(String key) {
        Set<Integer> seen = new HashSet<>(longest.get(key));
        return writers.getOrDefault(key, Map.of()).entrySet().stream()
                .filter(each -> !seen.contains(each.getKey()) && hasHappened(transactions.get(each.getValue())))
                .map(Map.Entry::getValue)
                .toList();
    }

    private boolean hasHappened(ListTransaction transaction) {
        return transaction.isDone()
                || transaction.appends().entrySet().stream()
                        .anyMatch(each ->
                                longest.getOrDefault(each.getKey(), List.of()).contains(each.getValue()));
    }

    private int writer(String key, List<Integer> list, int place) {
        return writers.get(key).get(list.get(place));
    }

    private void order(int first, int second) {
        if (first != second) {
            before.get(first).add(second);
        }
    }

    /**
     * Adds the order of real time to the graph: if transaction 1 was answered before transaction 2 was sent,
     * transaction 1 comes first. There are too many such pairs to add an edge for each. So the graph also contains a
     * chain of moments in time. Each transaction comes before the moment at which it was answered, and after all
     * moments that had passed when it was sent.
     */
    private void orderByTime() {
        List<Integer> byReturn = IntStream.range(0, transactions.size())
                .boxed()
                .filter(i -> transactions.get(i).isDone())
                .sorted(Comparator.comparingLong(i -> transactions.get(i).returned()))
                .toList();
        List<Integer> byInvocation = IntStream.range(0, transactions.size())
                .boxed()
                .sorted(Comparator.comparingLong(i -> transactions.get(i).invoked()))
                .toList();
        int returned = 0;
        int moment = -1;
        for (int i : byInvocation) {
            while (returned < byReturn.size()
                    && transactions.get(byReturn.get(returned)).returned()
                            < transactions.get(i).invoked()) {
                before.add(new ArrayList<>());
                int next = before.size() - 1;
                if (moment >= 0) {
                    order(moment, next);
                }
                moment = next;
                order(byReturn.get(returned), moment);
                returned++;
            }
            if (moment >= 0) {
                order(moment, i);
            }
        }
    }

    private Optional<String> findCycle() {
        int[] open = new int[before.size()]; // 0 not visited, 1 on the way, 2 done
        for (int start = 0; start < before.size(); start++) {
            ArrayDeque<Integer> way = new ArrayDeque<>();
            ArrayDeque<Iterator<Integer>> next = new ArrayDeque<>();
            if (open[start] == 0) {
                way.push(start);
                next.push(before.get(start).iterator());
                open[start] = 1;
            }
            while (!way.isEmpty()) {
                if (!next.peek().hasNext()) {
                    open[way.pop()] = 2;
                    next.pop();
                    continue;
                }
                int node = next.peek().next();
                if (open[node] == 1) {
                    return Optional.of(describe(way, node));
                }
                if (open[node] == 0) {
                    open[node] = 1;
                    way.push(node);
                    next.push(before.get(node).iterator());
                }
            }
        }
        return Optional.empty();
    }

    private String describe(ArrayDeque<Integer> way, int from) {
        List<String> cycle = new ArrayList<>();
        for (int node : way) {
            if (node < transactions.size()) {
                cycle.add(0, transactions.get(node).toString());
            }
            if (node == from) {
                break;
            }
        }
        return "each of these must come before the next, and the last before the first:\n  "
                + String.join("\n  ", cycle);
    }
}
