package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Checks that no command of a pipeline passes its {@code flush_all}, in either direction. This removes all items. */
public final class FlushInPipeline {
    private static final int KEYS = 4;
    private static final int PATIENCE_TIMEOUTS = 4 * (5 * KEYS + 1);

    private final SimCluster cluster;
    private final TextClient client;
    private final List<String> expected = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();

    /** The cluster must be at rest, and a flush must remove all keys. */
    public FlushInPipeline(SimCluster cluster, Random random) {
        this.cluster = cluster;
        client = cluster.client(cluster.anyServer(random));
    }

    /** Returns false if a command has failed, for example because the settings refuse flushes. */
    public boolean run() {
        for (int key = 0; key < KEYS; key++) {
            send(TextClient.set("read" + key, 0, "1"), "STORED");
        }
        for (int key = 0; key < KEYS; key++) {
            send("get read" + key, "VALUE read" + key + " 0 1\r\n1\r\nEND");
            send(TextClient.set("before" + key, 0, "1"), "STORED");
        }
        send("flush_all", "OK");
        for (int key = 0; key < KEYS; key++) {
            send(TextClient.set("after" + key, 0, "1"), "STORED");
            send("get before" + key + " read" + key, "END");
        }
        await();
        for (int key = 0; key < KEYS; key++) {
            send("get before" + key + " after" + key, "VALUE after" + key + " 0 1\r\n1\r\nEND");
        }
        await();
        client.close();
        if (answers.stream().anyMatch(answer -> answer.equals(TextClient.LOST) || answer.contains("_ERROR"))) {
            return false;
        }
        if (!answers.equals(expected)) {
            throw cluster.failure(("A command passes a flush_all of its pipeline: " + answers).replace("\r\n", " "));
        }
        return true;
    }

    private void send(String command, String answer) {
        expected.add(answer);
        client.send(command, answers::add);
    }

    private void await() {
        cluster.runUntil(
                () -> answers.size() == expected.size(),
                PATIENCE_TIMEOUTS * cluster.options().commandTimeoutMillis,
                "a pipeline with a flush is answered");
    }
}
