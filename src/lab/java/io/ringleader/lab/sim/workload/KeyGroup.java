package io.ringleader.lab.sim.workload;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A group of keys that only one client changes, by one transaction after another. So all states that the keys can have
 * are known. When another client reads several of the keys, it must see one of these states.
 *
 * <p>A client may also flush all keys. The flush takes effect between two transactions. The group does not know between
 * which two, but it knows the first and the last possible place.
 */
final class KeyGroup {
    /** An item as a client sees it. */
    record Content(String value, String flags) {}

    /** For each transaction, the new content of the keys that it changes; null for a deleted key. */
    private final List<Map<String, Content>> transactions = new ArrayList<>();

    /** For each transaction, the keys that must exist before it. A flush that removes such a key cannot come before it. */
    private final List<Set<String>> needed = new ArrayList<>();

    /** By key: the cas id that the writer has read last. */
    final Map<String, String> casIds = new HashMap<>();
    /** The keys that have got a new cas id since the writer has read them. */
    final Set<String> renumbered = new HashSet<>();
    /** The keys that a transaction has touched since the writer has read them. */
    final Set<String> touched = new HashSet<>();

    private final List<String> keys;
    /**
     * How many transactions have certainly taken effect. The newest transaction does not count while it is under way.
     */
    private int done;
    /** The number of transactions whose effect a client has seen. Every later read must see at least as many. */
    private int seen;

    private int flushedFrom;
    private int flushedTo;

    KeyGroup(List<String> keys) {
        this.keys = keys;
    }

    List<String> keys() {
        return keys;
    }

    int size() {
        return transactions.size();
    }

    /** Returns how many transactions a read must see if it begins now. The read may also see later transactions. */
    int least() {
        return Math.max(done, seen);
    }

    void begin(Map<String, Content> changes, Set<String> neededKeys) {
        needed.add(neededKeys);
        transactions.add(changes);
    }

    /** Called when the newest transaction has taken effect, or when it certainly never will. */
    void end(boolean wasDone) {
        if (wasDone) {
            done = transactions.size();
        } else {
            needed.removeLast();
            transactions.removeLast();
        }
    }

    /**
     * Called after a flush of all keys.
     *
     * @param from how many transactions had certainly taken effect before the flush
     */
    void flushed(int from) {
        flushedFrom = Math.max(flushedFrom, from);
        flushedTo = transactions.size();
    }

    /**
     * Returns the items that exist after the first {@code count} transactions, if all keys were flushed after the first
     * {@code flushed} of these transactions.
     *
     * @param flushed 0 if there was no flush
     */
    private Map<String, Content> state(int flushed, int count) {
        Map<String, Content> state = new TreeMap<>();
        transactions.subList(flushed, count).forEach(state::putAll);
        state.values().removeIf(content -> content == null);
        return state;
    }

    /** Returns whether all transactions after a flush at this place have found the keys that they need. */
    private boolean isPossible(int flushed, int count) {
        return flushed == 0
                || IntStream.range(flushed, count)
                        .allMatch(each -> state(flushed, each).keySet().containsAll(needed.get(each)));
    }

    /** Returns whether a flush that has ended may have removed one of these keys after its last change. */
    boolean mayLack(Set<String> someKeys) {
        return !state(Math.min(flushedTo, size()), size()).keySet().containsAll(someKeys);
    }

    /** Returns the items after all transactions, if there was no flush. */
    Map<String, Content> newest() {
        return state(0, transactions.size());
    }

    /**
     * Checks whether a read can have found these items.
     *
     * @param least the result of {@link #least} when the read began
     * @param read the keys that were read
     * @param isCommitted whether later reads must see at least as much
     * @return the error; empty if there is none
     */
    String judge(int least, Collection<String> read, Map<String, Content> found, boolean isCommitted) {
        int first = firstMatch(least, read, found);
        if (first >= 0) {
            seen = isCommitted ? Math.max(seen, first) : seen;
            return "";
        }
        boolean eachAlone = read.stream().allMatch(key -> firstMatch(least, List.of(key), only(key, found)) >= 0);
        return (eachAlone ? "part of a transaction" : "what is not there") + ": " + found + ". The last transactions: "
                + transactions.subList(Math.max(0, least - 1), transactions.size()) + " from number " + least + " on";
    }

    private static Map<String, Content> only(String key, Map<String, Content> found) {
        return found.containsKey(key) ? Map.of(key, found.get(key)) : Map.of();
    }

    /** Returns the lowest number of transactions after which a read can find these items; -1 if there is none. */
    private int firstMatch(int least, Collection<String> read, Map<String, Content> found) {
        return IntStream.rangeClosed(flushedFrom, flushedTo)
                .flatMap(flushed -> IntStream.rangeClosed(Math.max(flushed, least), transactions.size())
                        .filter(count -> isSame(state(flushed, count), read, found) && isPossible(flushed, count)))
                .min()
                .orElse(-1);
    }

    private static boolean isSame(Map<String, Content> state, Collection<String> read, Map<String, Content> found) {
        state.keySet().retainAll(read);
        return state.equals(found);
    }
}
