package io.ringleader.cli.local;

import io.ringleader.config.RingRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates and changes the text of a local cluster's configuration file. A change affects only the lines about the ring,
 * because users may have edited the rest of the file.
 */
final class LocalFile {
    private static final Pattern ID = Pattern.compile("(?m)^\\s*id\\s*=\\s*(\\d+)");
    private static final String VALUE = "(\"[^\"\\n]*\"|[^\\s#]+)";

    private LocalFile() {}

    /** @param zones number of zones; 0 if each node is a zone of its own */
    static String create(int nodes, int basePort, int partitions, boolean hasPartitionKeys, int replicas, int zones) {
        StringBuilder text = new StringBuilder(
                """
            # A cluster on this machine, written by "ringleader local". Settings that are not in this file have their defaults.
            [cluster]
            name = "local"
            partitions = %d    # only "ringleader repartition" changes it
            %sreplicas = %d

            [ring]
            version = 1    # rises with each change of nodes, replicas and zones
            """.formatted(partitions, hasPartitionKeys ? "partition_keys = true\n" : "", replicas));
        for (int id = 1; id <= nodes; id++) {
            text.append(node(id, basePort, zone(id, zones)));
        }
        return text.toString();
    }

    /**
     * Returns the zone of a node; empty if {@code zones} is 0. For example, with 2 zones, nodes 1 and 3 are in zone-1,
     * and nodes 2 and 4 are in zone-2.
     */
    static Optional<String> zone(int id, int zones) {
        return zones == 0 ? Optional.empty() : Optional.of("zone-" + ((id - 1) % zones + 1));
    }

    private static String node(int id, int basePort, Optional<String> zone) {
        int client = LocalCluster.clientPort(basePort, id);
        return """

            [[node]]
            id = %d
            client = "127.0.0.1:%d"
            peer = "127.0.0.1:%d"
            http = "127.0.0.1:%d"
            data = "node%d"
            """.formatted(
                        id, client, client + LocalCluster.PEER_PORT_OFFSET, client + LocalCluster.HTTP_PORT_OFFSET, id)
                + zone.map(name -> "zone = \"" + name + "\"\n").orElse("");
    }

    /**
     * Writes the ring into the text, and leaves everything else unchanged.
     */
    static String change(String text, RingRecord ring, int basePort) {
        List<String> tables = new ArrayList<>(List.of(text.split("(?m)(?=^[ \\t]*\\[)")));
        if (tables.stream().noneMatch(table -> isTable(table, "[ring]"))) {
            int firstNode = 0;
            while (firstNode < tables.size() && !isTable(tables.get(firstNode), "[[node]]")) {
                firstNode++;
            }
            tables.add(firstNode, "[ring]\n\n");
        }
        Set<Integer> written = new HashSet<>();
        StringBuilder changed = new StringBuilder();
        for (String table : tables) {
            if (isTable(table, "[cluster]")) {
                changed.append(set(withPartitions(table, ring), "replicas", Integer.toString(ring.replicas())));
            } else if (isTable(table, "[ring]")) {
                String withFirst = ring.firstPartitions() == 0
                        ? table
                        : set(table, "first_partitions", Integer.toString(ring.firstPartitions()));
                changed.append(set(withFirst, "version", Long.toString(ring.version())));
            } else if (isTable(table, "[[node]]")) {
                changed.append(node(table, ring, written));
            } else {
                changed.append(table);
            }
        }
        ring.nodes().stream()
                .filter(member -> !written.contains(member.id()))
                .forEach(member -> changed.append(node(member.id(), basePort, member.zone())));
        return changed.toString();
    }

    private static String withPartitions(String table, RingRecord ring) {
        if (ring.firstPartitions() == 0) {
            return table;
        }
        String counted = set(table, "partitions", Integer.toString(ring.partitions()));
        return ring.hasPartitionKeys() ? set(counted, "partition_keys", "true") : counted;
    }

    private static boolean isTable(String table, String header) {
        return table.stripLeading().startsWith(header);
    }

    /**
     * Returns the new text for the table of a node. If the node is in the ring, this is the old table with the zone
     * from the ring. Otherwise the text is empty, which removes the table from the file.
     *
     * @param written the ids of the nodes whose tables stay in the file. This method adds the id of the node if it is
     *     in the ring
     */
    private static String node(String table, RingRecord ring, Set<Integer> written) {
        Matcher id = ID.matcher(table);
        if (!id.find()) {
            return table;
        }
        for (RingRecord.Member member : ring.nodes()) {
            if (member.id() == Integer.parseInt(id.group(1))) {
                written.add(member.id());
                return member.zone()
                        .map(zone -> set(table, "zone", "\"" + zone + "\""))
                        .orElse(table);
            }
        }
        return "";
    }

    /** Sets the value of a key in a table. If no line has this key, adds a line below the header of the table. */
    private static String set(String table, String key, String value) {
        Matcher line =
                Pattern.compile("(?m)^(\\s*" + key + "\\s*=\\s*)" + VALUE).matcher(table);
        if (line.find()) {
            return table.substring(0, line.start(2)) + value + table.substring(line.end(2));
        }
        int header = table.indexOf('\n') + 1;
        return table.substring(0, header) + key + " = " + value + "\n" + table.substring(header);
    }
}
