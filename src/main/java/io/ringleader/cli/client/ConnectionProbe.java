package io.ringleader.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds out whether two addresses lead to one process, for nodes before release 0.6.0, which report no
 * {@code process_id}. A TCP connection belongs to only one process. So this class opens a connection to the second address,
 * and checks that {@code stats conns} then lists the same new connection at both addresses.
 */
final class ConnectionProbe {
    private ConnectionProbe() {}

    /** Returns whether the process that answers at the given address also answers at its address in the ring. */
    static boolean leadsToMember(NodeTarget given, List<NodeTarget> ofRing, int timeoutMillis) {
        try (NodeConnection proxied = new NodeConnection(given, Optional.empty(), timeoutMillis)) {
            // Ask for the id again, because a load balancer may choose another node for each connection.
            String id = proxied.stats("stats settings").get("node_id");
            for (NodeTarget member : ofRing) {
                if (String.valueOf(member.id()).equals(id)) {
                    return seesNewConnection(proxied, member, timeoutMillis);
                }
            }
            return false;
        } catch (IOException e) {
            return false; // the command then uses only the given addresses
        }
    }

    private static boolean seesNewConnection(NodeConnection proxied, NodeTarget member, int timeoutMillis)
            throws IOException {
        Set<Map.Entry<String, String>> before = connections(proxied);
        try (NodeConnection direct = new NodeConnection(member, Optional.empty(), timeoutMillis)) {
            Set<Map.Entry<String, String>> ofMember = connections(direct);
            return connections(proxied).stream().anyMatch(each -> !before.contains(each) && ofMember.contains(each));
        }
    }

    /** Returns the number of each TCP connection, with the address and port of its client. */
    private static Set<Map.Entry<String, String>> connections(NodeConnection node) throws IOException {
        return node.stats("stats conns").entrySet().stream()
                .filter(stat ->
                        stat.getKey().endsWith(":addr") && stat.getValue().startsWith("tcp:"))
                .collect(Collectors.toSet());
    }
}
