package io.ringleader.lab.bench;

/**
 * The commands of a typical application, in memcached's text protocol. They replace the plain gets and sets of a load.
 * An application knows which answers it can get, and counts every other answer as an error.
 */
public enum Application implements Workload {
    /** Each get is a {@code gat}, which renews a session. Each write is a {@code set}. All keys must exist. */
    SLIDING_SESSIONS,
    /**
     * Each connection repeats {@code add}, {@code get}, {@code set} and {@code delete} for a new session. The load needs
     * so many keys that no key is chosen twice. It must have no gets, because all four commands count as writes.
     */
    SHORT_SESSIONS,
    /** Each connection repeats {@code add} and {@code incr} for a counter. The load must have no gets. */
    RATE_LIMITER,
    /** Each get asks for {@link #KEYS_PER_GET} keys. All keys must exist, and the load must have no writes. */
    GETS_OF_MANY_KEYS;

    public static final int KEYS_PER_GET = 100;
}
