package io.ringleader.config;

import io.ringleader.ring.Layout;

/**
 * How replicas are spread over the nodes, see {@link io.ringleader.ring.Ring}.
 *
 * @param version version of the ring that the file describes; begins at 1, and is higher after each change of the ring
 * @param virtualNodes number of tokens of each node on the ring
 * @param loadFactor how many partitions a node may store or lead at most, as a multiple of its fair share; at least 1
 * @param layout which nodes may share a partition
 * @param movesFrom the version of the ring from whose addresses the machines move to the addresses of this file; 0 if
 *     the file describes no move
 */
public record RingConfig(long version, int virtualNodes, double loadFactor, Layout layout, long movesFrom) {
    /**
     * Returns whether the operator has said that the machines move away from the addresses of the stored ring. Only
     * this one version counts. Suppose the line stays in the file after the move, and later gets into the file of a copy
     * for tests: the copy has stored a later ring, so it still keeps away from the real cluster.
     */
    public boolean isMoveFrom(RingRecord stored) {
        return movesFrom == stored.version() && version > movesFrom;
    }

    /** Returns the advice for a node whose addresses differ from those of the stored ring: how to declare a move in this file. */
    public String moveAdvice(RingRecord stored) {
        long inForce = stored.version();
        String ignored = movesFrom == 0
                ? ""
                : "ring.moves_from = " + movesFrom + " does not count, because this node has ring " + inForce + ". ";
        return ignored + "If this is no copy, but the other machines are lost or move one after the other, "
                + howToMove(inForce) + ", and restart this node.";
    }

    /** Returns the words "write ... under [ring]", with the two settings that declare a move from the ring with this version. */
    public static String howToMove(long inForce) {
        return "write \"version = " + (inForce + 1) + "\" and \"moves_from = " + inForce + "\" under [ring]";
    }
}
