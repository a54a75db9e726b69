package io.ringleader.lab.sim.workload;

import io.ringleader.backup.BackupReader;
import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.cli.backup.Restoration;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.ring.Layout;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Runs the real {@code restore} command on a new cluster, of which a node is killed and started again meanwhile. In the
 * end, the new cluster must have the same items. Their cas ids must be higher than all cas ids of the old cluster.
 */
final class Restore {
    private static final int DOWN_MILLIS = 500;
    /** The protocol has times to live in whole seconds. */
    private static final long ROUNDING_MILLIS = 1_000;

    private static final long PATIENCE_MILLIS = 600_000;

    private final byte[] backup;
    private final SimCluster cluster;
    private final Random random;

    /** @param options the options of the old cluster, so that the new cluster accepts items of the same size */
    Restore(long seed, ClusterOptions options, byte[] backup) {
        this.backup = backup;
        cluster = new SimCluster(seed, options.copy(other -> {
            other.memoryBytes = 1 << 30;
            other.itemHeapBytes = 0;
            other.partitions = 1 + options.partitions % 3;
            other.hasPartitionKeys = seed % 2 == 0;
            other.nodes = Math.min(options.nodes, 3);
            other.layout = Layout.SPREAD;
            other.lookUpMillis = 0;
        }));
        random = cluster.world().random();
    }

    void run() {
        cluster.start().awaitLeaders().awaitVoters();
        cluster.runMillis(DOWN_MILLIS);
        int victim = cluster.anyNode(random);
        long emptyBytes = cluster.probe(victim).storedBytes();
        killOnce(victim, () -> cluster.probe(victim).storedBytes() > emptyBytes);
        List<ItemRecord> items = new ArrayList<>();
        try {
            Summary summary = BackupReader.read(new ByteArrayInputStream(backup), items::add);
            Members members = Members.of(cluster.config(), new Terminal(cluster, PATIENCE_MILLIS));
            Restoration restoration = new Restoration(members, "new.toml", false, new PrintWriter(Writer.nullWriter()));
            restoration.run(restoration.verify(new ByteArrayInputStream(backup)), new ByteArrayInputStream(backup));
            cluster.runMillis(4 * DOWN_MILLIS);
            requireAll(cluster.awaitLeaders().client(cluster.anyNode(random)), items, summary.lastCas());
        } catch (IOException | CommandFailedException e) {
            throw cluster.failure("A backup cannot be restored: " + e);
        }
    }

    /** The command ends if no node serves at its beginning, so the node is killed only when it has an item. */
    private void killOnce(int victim, BooleanSupplier hasItem) {
        cluster.world().after(1 + random.nextInt(20), () -> {
            if (hasItem.getAsBoolean()) {
                cluster.kill(victim);
                cluster.world().after(DOWN_MILLIS, () -> cluster.start(victim));
            } else {
                killOnce(victim, hasItem);
            }
        });
    }

    private void requireAll(TextClient client, List<ItemRecord> items, long lastCas) {
        for (ItemRecord item : items) {
            String key = text(item.key());
            String head =
                    "VALUE " + key + " " + Integer.toUnsignedString(item.flags()) + " " + item.value().length + " ";
            String answer = client.ask("gets " + key);
            if (answer.equals("END") && mayHaveExpired(item)) {
                continue;
            }
            String cas = answer.startsWith(head) ? answer.substring(head.length(), answer.indexOf("\r\n")) : "0";
            if (Long.parseLong(cas) <= lastCas || !TextClient.valueOf(answer).equals(text(item.value()))) {
                throw cluster.failure("A restored item is wrong: " + answer + " instead of " + head
                        + "and a cas id above " + lastCas);
            }
        }
    }

    private boolean mayHaveExpired(ItemRecord item) {
        long nowMillis = cluster.clock(cluster.nodes().get(0)).wallMillis();
        return item.expiresAtMillis() != ItemRecord.NEVER && item.expiresAtMillis() <= nowMillis + ROUNDING_MILLIS;
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
