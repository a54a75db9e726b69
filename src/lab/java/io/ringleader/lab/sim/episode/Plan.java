package io.ringleader.lab.sim.episode;

import static io.ringleader.lab.sim.Settings.pick;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.fault.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The random choices that are made before an {@link EpisodeRun} begins. */
final class Plan {
    final ClusterOptions cluster = new ClusterOptions();
    final Focus focus;
    /** The troubles that nodes have in this run. Most runs have few kinds, so that the same kinds often meet. */
    final List<Condition> conditions;
    /** The kinds of commands that the clients use. */
    final List<Call.Kind> kinds;

    final int pipelineMax;
    /** The share of the writes that have {@code noreply}. */
    final double quietShare;
    /** Whether the clients also send commands between the steps of an episode. Otherwise partitions are mostly idle. */
    final boolean isBusy;
    /** Whether clients give up if a command takes much longer than the command timeout. */
    final boolean givesUp;
    /** Whether an operator sometimes starts a process with the id of a healthy node. */
    final boolean hasWrongIds;

    Plan(Random random) {
        focus = pick(random, Focus.NONE, Focus.NONE, Focus.NONE, Focus.NONE, Focus.ABSENT_NODE, Focus.NO_WRITES);
        boolean needsOthers = focus == Focus.ABSENT_NODE;
        cluster.nodes = needsOthers ? pick(random, 3, 3, 4) : pick(random, 1, 2, 3, 3, 3, 3, 3, 4, 5);
        cluster.replicas = needsOthers ? 3 : pick(random, 1, 3, 3, 3, 3, 5);
        cluster.partitions = pick(random, 1, 2, 2, 3, 4);
        cluster.commandTimeoutMillis = pick(random, 1_000, 1_000, 1_000, 1_500, 4_000);
        cluster.snapshotLogBytes = pick(random, 2 << 10, 64 << 10);
        cluster.logMemoryBytes = pick(random, 0, 16 << 10);
        cluster.diskDelayNanos = pick(random, 100_000, 2_000_000, 10_000_000);
        cluster.itemMaxBytes = 2 << 10;
        cluster.batchMaxBytes = pick(random, 4 << 10, 32 << 10);
        cluster.entriesMinBytes = cluster.batchMaxBytes;
        cluster.frameMaxBytes = 80 << 10;
        cluster.writesIdentity = true;
        cluster.reads = random.nextInt(3) == 0 ? new ReadPolicy(true, 10) : ReadPolicy.INDEX;
        Settings.drawForNodes(random, cluster);
        Settings.drawForClients(random, cluster);
        List<Condition> allowed = focus.conditions.stream()
                .filter(each -> each != Condition.ASLEEP || !cluster.reads.lease())
                .toList();
        conditions = Settings.some(random, allowed, pick(random, 1, 2, 2, 3, 3, allowed.size()));
        kinds = new ArrayList<>(Settings.some(
                random, List.of(Call.Kind.values()), pick(random, 1, 2, 3, 5, Call.Kind.values().length)));
        if (cluster.clientAccess.refusedSetRemoves() && random.nextBoolean()) {
            kinds.add(Call.Kind.SET_TOO_LARGE); // otherwise the setting would seldom matter
        }
        pipelineMax = pick(random, 1, 3, 6, 8);
        quietShare = pick(random, 0.0, 0.3, 1.0);
        isBusy = random.nextInt(4) == 0;
        givesUp = random.nextInt(4) > 0;
        hasWrongIds = cluster.nodes > 1 && random.nextInt(3) == 0;
    }

    /** Returns how long a client waits for an answer before it gives up. */
    long patienceMillis() {
        return cluster.commandTimeoutMillis + 1_500;
    }

    @Override
    public String toString() {
        return "episodes: " + Settings.describe(cluster) + ", focus " + focus + ", " + conditions + ", "
                + (isBusy ? "busy " : "") + "clients with pipelines of up to " + pipelineMax + " of " + kinds;
    }
}
