package io.ringleader.config;

/**
 * The timeouts of a node.
 *
 * @param heartbeatMillis interval at which a leader sends heartbeats
 * @param electionTimeoutMinMillis the shortest election timeout. A follower chooses a random election timeout, and
 *     starts an election if it gets no message from a leader for this time
 * @param electionTimeoutMaxMillis the longest election timeout that a follower may choose
 * @param commandTimeoutMillis a node answers every command of a client within this time, even if only with an error
 * @param stopMillis how long a node may take, after it was told to stop, to transfer its leaderships and to answer its
 *     clients
 * @param trashMillis how long a node keeps, in the directory {@code trash}, the state before a {@code flush_all} and
 *     the state of a removed or replaced replica; 0 if the node keeps nothing
 */
public record Timeouts(
        long heartbeatMillis,
        long electionTimeoutMinMillis,
        long electionTimeoutMaxMillis,
        long commandTimeoutMillis,
        long stopMillis,
        long trashMillis) {}
