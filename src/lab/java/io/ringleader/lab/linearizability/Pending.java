package io.ringleader.lab.linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The completed operations that the search has not yet put into its order. Their invocations and returns are the
 * entries of a doubly linked list, in the order of the history. This is the data structure of Wing and Gong (1993,
 * section 4).
 *
 * <p>To put an operation into the order, the search removes both its entries from the list. To take the operation back,
 * the search links both entries in again at the same places. It always takes back the last operation first. So a
 * removed entry still refers to the two neighbours between which it belongs.
 *
 * <p>Entry 0 is the head. The invocation of operation {@code i} is entry {@code 2 * i + 1}, and its return is the next
 * entry.
 */
final class Pending {
    /** No operation is left. */
    static final int NONE = -1;

    private static final int HEAD = 0;

    private final List<Operation> operations;
    private final int[] next;
    private final int[] previous;

    /** @param operations the completed operations, in the order of invocation */
    Pending(List<Operation> operations) {
        this.operations = operations;
        next = new int[2 * operations.size() + 1];
        previous = new int[next.length];
        List<Integer> entries = new ArrayList<>();
        for (int entry = 1; entry < next.length; entry++) {
            entries.add(entry);
        }
        entries.sort(Comparator.comparingInt(this::event));
        int last = HEAD;
        for (int entry : entries) {
            next[last] = entry;
            previous[entry] = last;
            last = entry;
        }
        next[last] = HEAD;
        previous[HEAD] = last;
    }

    private int event(int entry) {
        Operation o = operations.get((entry - 1) / 2);
        return isReturn(entry) ? o.completedAt() : o.invokedAt();
    }

    private static boolean isReturn(int entry) {
        return (entry & 1) == 0;
    }

    boolean isEmpty() {
        return next[HEAD] == HEAD;
    }

    /** Returns the remaining operation that returns first, or {@link #NONE}. */
    int firstToReturn() {
        int entry = next[HEAD];
        while (entry != HEAD && !isReturn(entry)) {
            entry = next[entry];
        }
        return entry == HEAD ? NONE : (entry - 1) / 2;
    }

    /**
     * Returns the remaining operations that were invoked before the first return, in the order of invocation. The
     * search may put any of them into its order next.
     */
    int[] invokedBeforeFirstReturn() {
        int count = 0;
        for (int entry = next[HEAD]; entry != HEAD && !isReturn(entry); entry = next[entry]) {
            count++;
        }
        int[] operationsThen = new int[count];
        int entry = next[HEAD];
        for (int i = 0; i < count; i++) {
            operationsThen[i] = (entry - 1) / 2;
            entry = next[entry];
        }
        return operationsThen;
    }

    void lift(int operation) {
        unlink(2 * operation + 1);
        unlink(2 * operation + 2);
    }

    /** Undoes a {@link #lift}. The operation that was lifted last must be put back first. */
    void unlift(int operation) {
        relink(2 * operation + 2);
        relink(2 * operation + 1);
    }

    private void unlink(int entry) {
        next[previous[entry]] = next[entry];
        previous[next[entry]] = previous[entry];
    }

    private void relink(int entry) {
        next[previous[entry]] = entry;
        previous[next[entry]] = entry;
    }
}
