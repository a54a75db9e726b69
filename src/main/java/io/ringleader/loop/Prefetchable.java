package io.ringleader.loop;

/**
 * Can load its state into the processor's cache. With hundreds of clients, the state of a connection has left the cache
 * before its next event, and the loop would wait for one object after the other. So a loop first prefetches for several
 * events, and the processor loads all their objects at the same time.
 */
public interface Prefetchable {
    /**
     * Reads a field of each object that the next event needs, and changes nothing.
     *
     * @return a number without a meaning. The loop stores it, because the compiler would otherwise remove the reads
     */
    default long prefetch() {
        return 0;
    }
}
