package io.ringleader.lab.sim;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.PlacementRepair;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.sim.workload.Regulars;
import io.ringleader.store.command.Closure;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Repartitions a healthy cluster. No client of a proxy may get an error or lose its connection, whether it sends commands all the
 * time, has an open transaction, or waits for a lock.
 */
final class CalmRepartition {
    private static final long WAIT_MAX_MILLIS = 2_000;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final int CLIENTS = 6;

    private final SimCluster cluster;
    private final Random random;

    CalmRepartition(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    void run(int factor) {
        cluster.awaitLeaders().awaitPlacement();
        List<Integer> partitions =
                IntStream.range(0, cluster.config().partitions()).boxed().toList();
        Regulars regulars =
                new Regulars(cluster, random, CLIENTS, cluster.proxies().all(), partitions, WAIT_MAX_MILLIS, false);
        TextClient holder = connect();
        List<String> ofWaiter = new ArrayList<>();
        require("STORED", ask(holder, TextClient.set("calm:lock", 0, "holder")));
        String lock =
                TextClient.store("add", "calm:lock", 0, "waiter") + "\r\n" + TextClient.set("calm:work", 0, "done");
        connect().send(TextClient.transaction("wait 30000\r\n" + lock + "\r\n"), ofWaiter::add);
        require("OK", ask(holder, "begin"));
        require("DELETED", ask(holder, "delete calm:lock"));
        regulars.start(1);
        cluster.runMillis(1 + random.nextInt(100));

        repartition(new Closure(factor * partitions.size(), false));

        require("COMMITTED", ask(holder, "commit"));
        cluster.runUntil(() -> !ofWaiter.isEmpty(), PATIENCE_MILLIS, "the waiter gets the lock");
        require("STORED", ofWaiter.get(0));
        require("done", TextClient.valueOf(ask(holder, "get calm:work")));
        regulars.finish();
        cluster.runUntil(
                () -> PlacementRepair.of(cluster.ring())
                        .filter(repair -> repair.moves() == 0)
                        .isEmpty(),
                PATIENCE_MILLIS,
                "a repair of the placement that moves no replica is in force");
    }

    private TextClient connect() {
        return cluster.clientHost()
                .unjudgedClient(Draws.some(random, cluster.proxies().all(), 1).get(0));
    }

    private String ask(TextClient client, String command) {
        List<String> answers = new ArrayList<>();
        client.send(command, answers::add);
        cluster.runUntil(() -> !answers.isEmpty(), PATIENCE_MILLIS, "a proxy answers " + command);
        return answers.get(0);
    }

    private void repartition(Closure target) {
        ClusterConfig file = cluster.file(cluster.ring());
        Members members = Members.of(file, new Terminal(cluster, PATIENCE_MILLIS));
        Repartition command = new Repartition(
                members, file.peerSecret(), target, Set.of(), line -> cluster.note("repartition: " + line));
        try {
            command.plan();
            command.finish(command.carryOut(), () -> {});
        } catch (CommandFailedException | InterruptedException e) {
            throw cluster.failure(FailureKind.LIVENESS, "A repartition of a healthy cluster fails: " + e.getMessage());
        }
    }

    private void require(String wanted, String answer) {
        if (!wanted.equals(answer)) {
            throw cluster.failure(
                    "A client of a proxy notices a repartition: it gets " + answer + " instead of " + wanted);
        }
    }
}
