package io.ringleader.cli.local;

import io.ringleader.cli.admin.Moves;
import io.ringleader.cli.admin.RingChange;
import io.ringleader.cli.client.RingClient;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import java.util.List;

/**
 * Gives a running local cluster the ring that is written in its configuration file. When all replicas are on the nodes
 * of this ring, stops the nodes that are not in the ring any more. If the change is interrupted, the next start of the
 * cluster continues it.
 */
final class LocalChange {
    private static final long RETRY_MILLIS = 500;
    /**
     * The maximum number of attempts to change the ring. The first attempts may fail, because the nodes must find each
     * other and elect leaders before the ring can change.
     */
    private static final int ATTEMPTS = 120;

    private static final int ATTEMPTS_IN_SILENCE = 10;

    private final LocalCluster cluster;
    private final Supervisor supervisor;
    private final MergedLog log;

    LocalChange(LocalCluster cluster, Supervisor supervisor, MergedLog log) {
        this.cluster = cluster;
        this.supervisor = supervisor;
        this.log = log;
    }

    /** Makes the change. Returns when all replicas are in place, or if the change is impossible. */
    void run() {
        try {
            supervisor.awaitReady();
            RingClient client = new RingClient(cluster.config());
            RingRecord ring = apply(client);
            log.sayIfQuiet("Replicas are moving. Keep all nodes running until \"Done\". The progress is in "
                    + MergedLog.OWN_FILE + ".");
            Moves.await(client, cluster.formerRing(), ring, log::sayDetail);
            supervisor.retire(cluster.leaving().stream().map(NodeConfig::id).toList());
            cluster.complete();
            List<Integer> nodes = ring.nodeIds();
            log.say("Done. The nodes are " + nodes + ", and each partition has replicas on " + ring.replicas()
                    + " of them.");
        } catch (CommandFailedException e) {
            log.say("The cluster stays as it is: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Puts the ring of the file into force, unless it is in force already. Returns the ring. */
    private RingRecord apply(RingClient client) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            List<String> problems;
            try {
                RingRecord now = client.inForce();
                RingRecord wanted = cluster.config().ringRecord().withVersion(now.version());
                if (wanted.equals(now)) {
                    cluster.setVersion(now.version());
                    return now;
                }
                wanted = wanted.withVersion(now.version() + 1);
                cluster.setVersion(wanted.version());
                RingChange change = RingChange.of(wanted, client);
                problems = change.problems();
                if (problems.isEmpty()) {
                    client.apply(wanted);
                    log.say(change.summary());
                    return wanted;
                }
            } catch (CommandFailedException e) {
                problems = List.of(e.getMessage());
            }
            if (attempt == ATTEMPTS) {
                throw new CommandFailedException(String.join(" ", problems));
            } else if (attempt == ATTEMPTS_IN_SILENCE) {
                log.say("The ring cannot change yet: " + String.join(" ", problems));
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }
}
