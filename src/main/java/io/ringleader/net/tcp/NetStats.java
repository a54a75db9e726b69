package io.ringleader.net.tcp;

/**
 * Counters of a {@link TcpNetwork} at one moment.
 *
 * @param connectionsCurrent accepted connections that are open
 * @param connectionsTotal connections accepted since the start, without rejected ones
 * @param connectionsRejected connections closed because the limit was reached
 * @param acceptPauses how often accepting was paused after a failure, usually because no file descriptor was free
 * @param readsCutShort how often a connection read as much as it may read in one turn, so that more input may have
 *     waited for the next turn
 * @param bytesIn bytes read from all connections, including connections that this node has dialled
 * @param bytesOut bytes written to all connections
 * @param writes how often a connection passed its output to the kernel
 * @param buffersInUseBytes size of the buffers that hold pending input and output
 */
public record NetStats(
        int connectionsCurrent,
        long connectionsTotal,
        long connectionsRejected,
        long acceptPauses,
        long readsCutShort,
        long bytesIn,
        long bytesOut,
        long writes,
        long buffersInUseBytes) {}
