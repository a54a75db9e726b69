package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.node.Environment;
import java.util.Optional;

/** Closes a simulated node at the end of a repartition, and starts it again. Like a real node, it does not read its file again. */
record SimRestart(SimCluster cluster, Machine machine) implements Environment.Restart {
    @Override
    public void begin() {
        VirtualProcess process = machine.process;
        cluster.world().after(1, () -> {
            if (process.isAlive() && machine.leaving != process) {
                machine.leaving = process;
                ClusterConfig file = machine.node.fileForRestart(machine.configInForce);
                cluster.endStop(machine.id);
                cluster.start(machine.id, file);
            }
        });
    }

    @Override
    public Optional<String> obstacle(RingRecord next, long itemHeapBytes) {
        return itemHeapBytes > cluster.options().restartHeapBytes
                ? Optional.of("its heap is too small for its items in " + next.partitions() + " partitions")
                : Optional.empty();
    }
}
