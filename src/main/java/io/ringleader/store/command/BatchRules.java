package io.ringleader.store.command;

/**
 * The number in a batch that says by which rules replicas execute it. A leader stamps {@link #NEWEST}. Stored logs also have
 * lower numbers, and their entries must replay as they did:
 *
 * <pre>
 * rules | since release | what is new
 * 1     | 0.3.0         | the limit for prepared transactions follows the size of the partition
 * 2     | 0.5.0         | a plain value that looks like the name of a transaction gets a mark
 * 3     | 0.6.0         | a planned flush of the caches removes the items of prepared runs at once
 * </pre>
 */
public final class BatchRules {
    public static final byte NEWEST = 3;

    private BatchRules() {}

    public static boolean hasFixedPreparedLimit(byte rules) {
        return rules == 0;
    }

    /** See {@link ItemAttributes#NO_NAME}. */
    public static boolean marksPlainValues(byte rules) {
        return rules >= 2;
    }

    public static boolean flushesPreparedRuns(byte rules) {
        return rules >= 3;
    }
}
