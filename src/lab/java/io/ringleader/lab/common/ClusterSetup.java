package io.ringleader.lab.common;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration file of a cluster of real nodes, and the arguments that start each node. Tests, fault runs and
 * benchmarks set up their clusters with this class. They differ only in the program that gets the arguments.
 */
public final class ClusterSetup {
    private final Map<String, Object> settings = new TreeMap<>();
    private final List<Map<String, Object>> nodes = new ArrayList<>();

    /** @param settings the values by their names in the file, such as {@code limits.item_max_bytes}. Texts include quotes */
    public ClusterSetup(Map<String, ?> settings) {
        this.settings.putAll(settings);
    }

    /** Adds or replaces a setting. */
    public ClusterSetup with(String key, Object value) {
        settings.put(key, value);
        return this;
    }

    /** @param data a relative path begins at the directory of the file */
    public ClusterSetup node(int id, InetSocketAddress client, InetSocketAddress peer, Path data) {
        nodes.add(new LinkedHashMap<>(Map.of("id", id)));
        return and("client", client).and("peer", peer).and("data", data);
    }

    /** Adds a text or an address to the last node. */
    public ClusterSetup and(String key, Object value) {
        Object text = value instanceof InetSocketAddress address ? text(address) : value;
        nodes.getLast().put(key, "\"" + text + "\"");
        return this;
    }

    public Path write(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        String table = "";
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            String[] names = setting.getKey().split("\\.", 2);
            text.append(names[0].equals(table) ? "" : "[" + names[0] + "]\n")
                    .append(names[1] + " = " + setting.getValue() + "\n");
            table = names[0];
        }
        for (Map<String, Object> node : nodes) {
            text.append("[[node]]\n");
            node.forEach((key, value) -> text.append(key + " = " + value + "\n"));
        }
        return Files.writeString(file, text);
    }

    /** Returns the command that runs a proxy until the calling process ends. */
    public static List<String> proxy(List<String> program, List<InetSocketAddress> nodes, InetSocketAddress listen) {
        return proxy(program, nodes, text(listen));
    }

    /** @param listen the value of {@code --listen} */
    public static List<String> proxy(List<String> program, List<InetSocketAddress> nodes, String listen) {
        String servers = String.join(",", nodes.stream().map(ClusterSetup::text).toList());
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("proxy", "--servers", servers, "--listen", listen, "--exit-with-parent"));
        return command;
    }

    public static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    /** Returns the command that runs the node until the calling process ends. */
    public static List<String> serve(List<String> program, Path file, int node) {
        List<String> command = new ArrayList<>(program);
        command.addAll(
                List.of("serve", "--config", file.toString(), "--node", Integer.toString(node), "--exit-with-parent"));
        return command;
    }
}
