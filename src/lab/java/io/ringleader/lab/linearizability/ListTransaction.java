package io.ringleader.lab.linearizability;

import java.util.List;
import java.util.Map;

/**
 * A transaction on keys whose values are lists. It first reads lists, and then appends to lists, at most one element to
 * each. Some transactions only read, or only append. No element is appended to the same list twice. So a list that was
 * read shows which transactions came before the read.
 *
 * @param invoked when the client sent the transaction
 * @param returned when the client learned that the transaction was done; {@link #NEVER} if it never did
 * @param reads for each key, the list that the transaction has read, without the element that the transaction appends
 *     itself. Empty if it is unknown whether the transaction is done
 * @param appends for each key, the element that the transaction appends
 */
public record ListTransaction(
        long invoked, long returned, Map<String, List<Integer>> reads, Map<String, Integer> appends) {
    public static final long NEVER = Long.MAX_VALUE;

    /** Copies the collections. */
    public ListTransaction {
        reads = Map.copyOf(reads);
        appends = Map.copyOf(appends);
    }

    boolean isDone() {
        return returned != NEVER;
    }
}
