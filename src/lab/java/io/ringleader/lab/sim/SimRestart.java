package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.node.Environment;
import io.ringleader.store.PartitionStore;
import java.util.List;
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
                machine.parents = machine.node.parents();
                cluster.start(machine.id, file);
                machine.parents = List.of();
            }
        });
    }

    @Override
    public List<PartitionStore> takeParents() {
        List<PartitionStore> taken = machine.parents;
        machine.parents = List.of();
        return taken;
    }

    @Override
    public Optional<String> obstacle(RingRecord next, long itemHeapBytes) {
        return itemHeapBytes > cluster.options().restartHeapBytes
                ? Optional.of("its heap is too small for its items in " + next.partitions() + " partitions")
                : Optional.empty();
    }
}
