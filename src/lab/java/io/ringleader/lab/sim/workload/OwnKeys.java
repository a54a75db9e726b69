package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.NodeFaults;
import io.ringleader.lab.sim.fault.ProxyFaults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Clients that each have keys of their own, so they know each answer in advance, see {@link LibraryClient}. Other
 * connections look at the same keys at any node, see {@link Values}.
 *
 * <p>Suppose a process stands still for longer than a command may take, and its client repeats its work at another
 * node. When the process continues, the old commands must not overwrite the new values.
 */
final class OwnKeys extends PausingClients<SimCluster> {
    private static final long UNREST_MILLIS = 2_000;
    private static final int HASTY_CLIENTS = 1;

    /** A client has given up a node, and has then set its keys to this value at another node. */
    record Overwritten(List<String> keys, String value, int node, boolean isUnread, long sentMillis, long nowMillis) {}

    final Values values;
    /** The kinds of commands that the clients use. */
    final List<Call.Kind> kinds;

    final int pipelineMax;
    /** The share of the writes that have {@code noreply}. */
    final double quietShare;
    /** Whether clients give up if a command takes much longer than the command timeout. */
    final boolean givesUp;
    /** Whether a store has rightly refused a write for lack of memory since this time. */
    final LongPredicate hasRefusedWritesSince;

    final List<Overwritten> overwritten = new ArrayList<>();
    private final Scene scene;
    private final Coverage coverage;
    private final List<LibraryClient> owners = new ArrayList<>();

    OwnKeys(Scene scene, Random random, Coverage coverage, LongPredicate hasRefusedWritesSince) {
        super(scene.cluster(), random, pick(random, 2, 2, 10) + HASTY_CLIENTS);
        this.hasRefusedWritesSince = hasRefusedWritesSince;
        this.scene = scene;
        this.coverage = coverage;
        values = new Values(cluster);
        List<Call.Kind> all = List.of(Call.Kind.values());
        kinds = new ArrayList<>(Draws.some(random, all, pick(random, 1, 2, 3, 5, all.size())));
        kinds.add(Call.Kind.SET);
        kinds.add(Call.Kind.SET_TOO_LARGE);
        if (cluster.options().itemMaxBytes > 16 << 10) {
            kinds.replaceAll(kind -> kind == Call.Kind.SET_TOO_LARGE ? Call.Kind.SET : kind); // too expensive
        }
        pipelineMax = pick(random, 1, 3, 6, 8);
        quietShare = pick(random, 0.0, 0.3, 1.0);
        givesUp = random.nextInt(4) > 0;
        for (int i = 0; i < clients.length; i++) {
            owners.add(new LibraryClient(cluster, this, i < HASTY_CLIENTS));
        }
    }

    /** Returns how long a client waits for an answer before it gives up. */
    long patienceMillis() {
        return cluster.options().commandTimeoutMillis + 1_500;
    }

    @Override
    void begin(int client) {
        if (random.nextInt(3) == 0) {
            values.look(cluster.anyServer(random), owners.get(client).keys());
        } else {
            owners.get(client).act();
        }
        rest(client);
    }

    @Override
    public boolean isAnswered() {
        return owners.stream().allMatch(LibraryClient::isIdle);
    }

    @Override
    public void verify(int node) {
        owners.forEach(owner -> values.look(node, owner.keys()));
        owners.forEach(LibraryClient::audit);
        cluster.runUntil(this::isAnswered, 10 * patienceMillis(), "all clients have read their own keys");
        TextClient client = cluster.reader(node);
        for (Overwritten each :
                overwritten.stream().filter(this::hadOnlyLongPause).toList()) {
            coverage.saw(Sight.OVERWRITTEN);
            for (String key : each.keys) {
                if (!each.value.equals(client.value(key))) {
                    throw cluster.failure("An old command of a paused node has taken effect: " + each + ", but " + key
                            + " is " + client.value(key));
                }
            }
        }
        client.close();
    }

    /**
     * Returns whether the node stood still for long, and no other trouble can have delayed the commands. If the pause
     * began after they were sent, they may have left the node, so the troubles of all nodes count. If all loops share a
     * thread, such a pause may even begin while a batch is on its way to the socket, and nothing stops the batch.
     */
    private boolean hadOnlyLongPause(Overwritten write) {
        List<Trouble> troubles = scene.harmAt(write.node, write.sentMillis - UNREST_MILLIS).stream()
                .filter(each -> each.beganMillis <= write.nowMillis)
                .toList();
        long longMillis = write.isUnread ? patienceMillis() : 2 * cluster.options().commandTimeoutMillis + 3_000;
        boolean isProxy = Proxies.isProxy(write.node);
        Predicate<Trouble> isPause = each ->
                each.hit.fault() == (isProxy ? ProxyFaults.FROZEN : NodeFaults.PAUSED) && each.hit.node() == write.node;
        Predicate<Trouble> mayDelay = each -> !write.isUnread
                || (each.is(Fault.Trait.LATE) && (each.nodes.isEmpty() || each.nodes.contains(write.node)));
        return (write.isUnread || (!isProxy && cluster.options().loopThreads > 1))
                && troubles.stream().filter(mayDelay).allMatch(isPause)
                && troubles.stream()
                        .filter(isPause)
                        .filter(pause -> !write.isUnread || pause.beganMillis <= write.sentMillis)
                        .anyMatch(pause ->
                                pause.endedMillis() > Math.max(write.nowMillis, pause.beganMillis + longMillis - 1));
    }
}
