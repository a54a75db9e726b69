package io.ringleader.cli.serve;

import static io.ringleader.cli.serve.Machine.MIB;

import io.ringleader.config.HeapLimits;

/** Whether {@code -m} has chosen the heap. {@link Launch} tells the node by a system property. */
enum Sizing {
    /** The heap does not follow from {@code -m}. */
    NONE,
    /** The heap has room for all items and clients, and for transactions of the full size. */
    FULL,
    /** The machine or container is too small for {@link #FULL}. */
    LIMITED;

    private static final String PROPERTY = "ringleader.sizing";

    static Sizing ofThisProcess() {
        return valueOf(System.getProperty(PROPERTY, NONE.name()));
    }

    HeapLimits adapt(HeapLimits heap) {
        return switch (this) {
            case NONE -> heap;
            case FULL -> heap.withFullTransactions();
            case LIMITED -> heap.inSmallContainer();
        };
    }

    String javaFlag() {
        return "-D" + PROPERTY + "=" + name();
    }

    /** Returns how a node gets this heap, as the beginning of a sentence. */
    String adviceFor(long heapMiB, Machine machine) {
        if (heapMiB * MIB <= machine.largestHeapBytes()) {
            return "Start the node with -Xmx" + heapMiB + "m";
        }
        return "Give the machine or container " + Machine.memoryMiBFor(heapMiB) + " MiB instead of "
                + machine.memoryBytes() / MIB
                + (this == LIMITED ? "" : " and start the node with -Xmx" + heapMiB + "m");
    }
}
