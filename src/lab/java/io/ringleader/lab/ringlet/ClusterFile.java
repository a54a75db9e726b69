package io.ringleader.lab.ringlet;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the static file that names the nodes. All nodes have the same file, with lines such as "1 127.0.0.1:7210". */
final class ClusterFile {
    private static final Pattern LINE = Pattern.compile("([1-9]\\d{0,8}) +([\\d.]+):([1-9]\\d{0,4})");
    private static final int PORT_MAX = 65_536 - Node.PORTS;

    private ClusterFile() {}

    static List<Node> read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("There is no file " + file + ".");
        }
        List<Node> nodes = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            Matcher parts = LINE.matcher(line.strip());
            if (parts.matches() && Integer.parseInt(parts.group(3)) <= PORT_MAX) {
                InetAddress host = InetAddress.getByName(parts.group(2));
                nodes.add(new Node(Long.parseLong(parts.group(1)), host, Integer.parseInt(parts.group(3))));
            } else if (!line.isBlank()) {
                throw new IOException(file + " has the line \"" + line + "\". Write an id from 1 on, an IPv4 address,"
                        + " and a port up to " + PORT_MAX + ", as in \"1 127.0.0.1:7210\".");
            }
        }
        if (nodes.size() < Ring.REPLICAS || ids(nodes).size() < nodes.size()) {
            throw new IOException(file + " must name at least " + Ring.REPLICAS + " nodes, each with its own id.");
        }
        return nodes;
    }

    /** Other ids would give another ring, and Ringlet cannot move data. So the first start notes the ids. */
    static void requireSameIds(List<Node> nodes, Path directory) throws IOException {
        Path note = Files.createDirectories(directory).resolve(isOld(directory) ? "node-ids" : "nodes");
        String ids = ids(nodes).toString();
        String firstIds = Files.exists(note) ? Files.readString(note) : "";
        if (firstIds.isEmpty()) {
            Files.writeString(note, ids);
        } else if (!firstIds.equals(ids)) {
            throw new IOException(directory + " belongs to a cluster of the nodes " + firstIds + ", not " + ids
                    + ". Ringlet cannot add or remove a node.");
        }
    }

    /** Whether release 1.1.0 or earlier has created the directory. Those releases gave the note another name. */
    static boolean isOld(Path directory) {
        return Files.exists(directory.resolve("node-ids")) && !Files.exists(directory.resolve("nodes"));
    }

    private static List<Long> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).distinct().sorted().toList();
    }
}
