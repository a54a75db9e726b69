package io.ringleader.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One {@code [[node]]} of the file.
 *
 * @param id 1 to 65535; never changes
 * @param client address for memcached clients
 * @param peer address for the other nodes
 * @param data absolute path of the data directory
 * @param listening the addresses at which the node's process listens
 * @param http address for browsers and monitoring; empty if there is none
 * @param zone the part of the installation that may fail as a whole, such as a rack; empty if the node fails alone
 * @param leads false if the node should lead a partition only if no other voter can
 * @param order for the clients of this node. It comes from the option {@code --order}, and is not in the file
 */
public record NodeConfig(
        int id,
        HostPort client,
        HostPort peer,
        Path data,
        Listening listening,
        Optional<HostPort> http,
        Optional<String> zone,
        boolean leads,
        CommandOrder order) {
    /** A node with the default order. */
    public NodeConfig(
            int id,
            HostPort client,
            HostPort peer,
            Path data,
            Listening listening,
            Optional<HostPort> http,
            Optional<String> zone,
            boolean leads) {
        this(id, client, peer, data, listening, http, zone, leads, CommandOrder.CONNECTION);
    }

    /** A node that listens at the addresses that others connect to, and has no HTTP port and no zone. */
    public NodeConfig(int id, HostPort client, HostPort peer, Path data) {
        this(
                id,
                client,
                peer,
                data,
                new Listening(client, peer, Optional.empty()),
                Optional.empty(),
                Optional.empty(),
                true);
    }

    /**
     * Returns a host to which clients can connect. This is the host of {@code client}, or the host of {@code peer} if
     * {@code client} stands for all addresses of the machine, like {@code 0.0.0.0}.
     */
    public String clientHost() {
        return client.isWildcard() ? peer.host() : client.host();
    }

    /**
     * Returns the address at which browsers and other nodes reach {@code http}. If {@code http} stands for all
     * addresses of the machine, like {@code 0.0.0.0}, the result has the host of {@link #clientHost}.
     */
    public Optional<HostPort> httpToReach() {
        return http.map(address -> address.isWildcard() ? new HostPort(clientHost(), address.port()) : address);
    }

    /**
     * Returns this node with {@code ::} in place of {@code 0.0.0.0} wherever others reach it by IPv6. Otherwise the
     * node would listen only for IPv4, and nobody could connect to it.
     *
     * @param isIpv6 whether others reach this host by IPv6
     */
    public NodeConfig listeningAsAnnounced(Predicate<String> isIpv6) {
        return new NodeConfig(
                id,
                client,
                peer,
                data,
                new Listening(
                        listening.clients().stream()
                                .map(address -> widen(address, clientHost(), isIpv6))
                                .toList(),
                        widen(listening.peer(), peer.host(), isIpv6),
                        listening.socket()),
                http.map(address -> widen(address, clientHost(), isIpv6)),
                zone,
                leads,
                order);
    }

    public NodeConfig withOrder(CommandOrder other) {
        return new NodeConfig(id, client, peer, data, listening, http, zone, leads, other);
    }

    private static HostPort widen(HostPort address, String announced, Predicate<String> isIpv6) {
        return address.host().equals("0.0.0.0") && isIpv6.test(announced)
                ? new HostPort("::", address.port())
                : address;
    }
}
