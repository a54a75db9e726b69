package io.ringleader.lab.sim.disaster;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.backup.StoppedCluster;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.store.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the items on copies of disks with the real {@code backup --data}. */
final class Disks {
    private Disks() {}

    /**
     * Returns the values of the items that never expire, by key.
     *
     * @param beforeFlush 0 for the last state, and 1 for the state before the last {@code flush_all}
     */
    static Map<String, String> items(SimCluster cluster, List<Integer> nodes, int beforeFlush, Writer warnings) {
        List<Integer> used =
                nodes.stream().filter(node -> cluster.disk(node).exists("wal")).toList();
        List<Path> names =
                used.stream().map(node -> Path.of(SimCluster.host(node))).toList();
        StoppedCluster.Opener copy = name -> {
            int node = used.get(names.indexOf(name));
            return MachineSnapshot.read(cluster, node, cluster.disk(node));
        };
        Map<String, String> items = new TreeMap<>();
        try {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            new StoppedCluster(names, beforeFlush, copy).backUp(file, new PrintWriter(warnings));
            BackupReader.read(new ByteArrayInputStream(file.toByteArray()), item -> add(item, items));
        } catch (IOException e) {
            throw cluster.failure("The disks give no backup: " + e);
        }
        return items;
    }

    static void add(ItemRecord item, Map<String, String> items) {
        if (item.expiresAtMillis() == ItemRecord.NEVER) {
            items.put(
                    new String(item.key(), StandardCharsets.ISO_8859_1),
                    new String(item.value(), StandardCharsets.ISO_8859_1));
        }
    }
}
