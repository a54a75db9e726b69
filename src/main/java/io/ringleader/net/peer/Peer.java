package io.ringleader.net.peer;

import java.net.InetSocketAddress;

/** What {@link Peers} knows about another node, and its two connections. */
final class Peer {
    final int node;
    /** The address at which this node will dial the peer next. */
    InetSocketAddress address;
    /** The address that this node has dialled last. */
    InetSocketAddress dialled;
    /**
     * Whether the peer belongs to the cluster, as far as this node knows. If false, this node forgets the peer as
     * soon as both connections to it are closed, and then does not dial it any more.
     */
    boolean isMember;

    /**
     * The connection that this node has dialled or is dialling now; null during the pause before it dials again.
     */
    PeerConnection outgoing;

    /** The connection that the peer has dialled, after its handshake; null if there is none. */
    PeerConnection incoming;

    long pauseNanos;

    /** The sequence number of the latest plan to dial the peer. Timers of earlier plans do nothing. */
    long plan;

    /** The time at which bytes last came on a connection that the peer has dialled. */
    long lastHeardNanos;

    boolean announcedUp;
    boolean reached;

    /** The id of the process to which this node was last connected; 0 if there was none. */
    long process;
    /** The id of the last process that seemed to have ended. */
    long endedProcess;
    /** Whether the host of the peer has refused the last connection that this node tried to make. */
    boolean refuses;
    /** Whether the last connection that this node tried to make has found a release that is too old. */
    boolean isTooOld;

    /** When this node last dialled the peer. */
    long dialledNanos;

    Peer(int node, InetSocketAddress address, boolean isMember, long nowNanos) {
        this.isMember = isMember;
        this.node = node;
        this.address = address;
        lastHeardNanos = nowNanos;
    }
}
