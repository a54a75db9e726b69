package io.ringleader.node.status;

import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Writes the reply to {@code config get cluster}: a line with the version of the list, and a line that lists all
 * nodes, each as {@code host|address|port}. Clients of hosted memcached services know the address of one node, and ask
 * it for the other nodes in this way.
 */
public final class NodeList {
    /**
     * The versions of all lists are above this number. Clients keep the list with the highest version. The oldest lists had
     * the Unix time in seconds as their version.
     */
    private static final long FIRST_VERSION = 2_000_000_000L;

    /** Each ring has this many versions of the list, so that the version can rise while nodes move. */
    private static final int VERSIONS_PER_RING = 100;

    private NodeList() {}

    /**
     * Returns the reply with the nodes of the ring. The field {@code address} contains the host name again, not an IP
     * address, so that clients look up the name for each connection. A newer ring gives a higher version, and so does
     * each node that runs at another address than the ring says. So a client keeps the newest list.
     *
     * @param file the ring in the configuration file of this node
     * @param peers by node: the peer address of its newest process
     */
    static String of(RingRecord ring, RingRecord file, int self, Map<Integer, HostPort> peers) {
        Map<Integer, HostPort> clients = clientAddresses(ring, file, self, peers);
        StringJoiner list = new StringJoiner(" ", "\n", "\n");
        clients.values().forEach(client -> list.add(client.host() + "|" + client.host() + "|" + client.port()));
        long moved = ring.nodes().stream()
                .filter(member -> clients.containsKey(member.id())
                        && !clients.get(member.id()).equals(client(member)))
                .count();
        long version = FIRST_VERSION + ring.version() * VERSIONS_PER_RING + Math.min(moved, VERSIONS_PER_RING - 1);
        return version + list.toString();
    }

    /** Returns where clients reach each member, in the order of the ids. */
    public static Map<Integer, HostPort> clientAddresses(
            RingRecord ring, RingRecord file, int self, Map<Integer, HostPort> peers) {
        Map<Integer, HostPort> clients = new TreeMap<>();
        boolean isElsewhere = file.isElsewhereThan(ring, self);
        for (Member member : ring.nodes()) {
            if (isElsewhere && member.id() != self && !peers.containsKey(member.id())) {
                continue; // this node may be a copy, whose clients must not find the real cluster
            }
            HostPort peer = peers.getOrDefault(member.id(), member.peer());
            HostPort client = file.nodes().stream()
                    .filter(written -> written.id() == member.id())
                    .filter(written -> member.id() == self || isAt(written, peer) && !isAt(member, peer))
                    .map(NodeList::client)
                    .findFirst()
                    .orElseGet(() -> isAt(member, peer) ? client(member) : follow(member, peer));
            clients.put(member.id(), client);
        }
        return clients;
    }

    /** Compares the addresses and not their texts, because an IPv6 address can be written in several ways. */
    private static boolean isAt(Member member, HostPort peer) {
        return member.peer().toDial().equals(peer.toDial());
    }

    private static HostPort client(Member member) {
        return new HostPort(member.clientHost(), member.client().port());
    }

    /**
     * Nodes tell each other only their peer addresses. If a node had the same host for clients and peers, this method
     * assumes that its client address has moved with its peer address.
     */
    private static HostPort follow(Member member, HostPort peer) {
        return member.clientHost().equals(member.peer().host())
                ? new HostPort(peer.host(), member.client().port())
                : client(member);
    }
}
