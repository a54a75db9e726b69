package io.ringleader.process;

import io.ringleader.config.Limits;
import io.ringleader.config.Schema;

/**
 * How many threads a node runs. Unless the configuration says otherwise, this depends on the number of processors,
 * because more threads than processors would only slow each other down.
 *
 * @param loops how many threads serve clients, peers and items: 1 to 3
 * @param socketLoops how many more threads read and write the sockets of clients; 0 if the client loop does that
 */
record ThreadCounts(int loops, int socketLoops) {
    /** With fewer processors, one thread serves clients, their sockets, peers and items. */
    private static final int PROCESSORS_FOR_ALL_LOOPS = 4;
    /** With more socket loops, the client loop would limit the node anyway. */
    private static final int CHOSEN_SOCKET_LOOPS_MAX = 8;

    /** Sockets are more than half of the work for a command, so they get half of the processors. */
    static ThreadCounts of(Limits limits, int processors) {
        boolean isLarge = processors >= PROCESSORS_FOR_ALL_LOOPS;
        int loopThreads = limits.settings().get(Schema.LOOP_THREADS).intValue();
        int socketThreads = limits.settings().get(Schema.SOCKET_THREADS).intValue();
        int loops = loopThreads > 0 ? loopThreads : isLarge ? 3 : 1;
        int chosen = isLarge && loops > 1 ? Math.min(processors / 2, CHOSEN_SOCKET_LOOPS_MAX) : 1;
        int sockets = socketThreads > 0 ? socketThreads : chosen;
        return new ThreadCounts(loops, sockets == 1 ? 0 : sockets);
    }
}
