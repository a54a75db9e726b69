package io.ringleader.process;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HeapLimits;
import java.io.IOException;

/** Predicts how a node with a configuration file fits into a container. */
public final class ContainerFit {
    private ContainerFit() {}

    /** Returns how many bytes of items the node would have room for; 0 if it would refuse to start. */
    public static long roomBytes(ClusterConfig config, int node, long containerBytes) {
        Machine machine = new Machine(containerBytes);
        HeapFit fit =
                new HeapFit(HeapLimits.of(config, node), machine.usualHeapBytes(), config.limits(), Sizing.NONE, 0);
        try {
            return fit.limits(machine).memoryBytes();
        } catch (IOException refusal) {
            return 0;
        }
    }
}
