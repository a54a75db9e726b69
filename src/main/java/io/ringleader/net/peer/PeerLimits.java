package io.ringleader.net.peer;

/**
 * The limits and timeouts for connections between nodes.
 *
 * @param frameMaxBytes the most bytes in a frame, at least 1
 * @param backlogMaxBytes the most unsent output for one peer, at least one frame of the largest size with its header.
 *     Further frames are dropped
 * @param pingIntervalNanos how often a node sends a ping to each peer. It does this even if it also sends other frames
 * @param silenceNanos how long a node may be silent and still count as {@linkplain Peers#isReached reached}; at least
 *     one interval of pings
 * @param electionTimeoutMaxNanos the longest election timeout, at least two intervals of pings
 */
public record PeerLimits(
        int frameMaxBytes,
        long backlogMaxBytes,
        long pingIntervalNanos,
        long silenceNanos,
        long electionTimeoutMaxNanos) {
    public PeerLimits {
        if (backlogMaxBytes < (long) frameMaxBytes + PeerConnection.FRAME_HEADER_BYTES) {
            throw new IllegalArgumentException("backlogMaxBytes must have room for one frame of " + frameMaxBytes
                    + " bytes and its header, but it is " + backlogMaxBytes + ".");
        }
    }

    /**
     * Returns how long the other side of a connection may be silent before the connection is closed. After that,
     * requests to the other side are sent through other nodes.
     */
    long livenessTimeoutNanos() {
        return electionTimeoutMaxNanos * 3 / 2;
    }
}
