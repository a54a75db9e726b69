package io.ringleader.process;

import io.ringleader.budget.Budget;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells the operator which limits do not fit into the heap, and names one size that has room for all of them.
 *
 * @param configured the limits before the file descriptors have lowered them
 * @param storedBytes see {@link HeapNote}
 */
public record HeapFit(HeapLimits heap, long heapBytes, Limits configured, Sizing sizing, long storedBytes) {
    /**
     * The heap must have room for this many items of the largest allowed size. While a value is written, there are
     * several copies of it: in messages, in the log and in the store. Also, clients may write several values at once.
     */
    private static final long ITEMS_PER_HEAP = 16;

    /**
     * Returns the limits that the heap allows.
     *
     * @throws IOException if the node cannot run with this heap
     */
    Limits limits(Machine machine) throws IOException {
        long itemMaxBytes = heap.written().itemMaxBytes();
        if (heapBytes < ITEMS_PER_HEAP * itemMaxBytes) {
            throw new IOException("An item may have " + (itemMaxBytes >> 20)
                    + " MiB (limits.item_max_bytes), and the heap may grow to " + (heapBytes >> 20)
                    + " MiB, which a few such items would fill. " + advice(machine) + ", or lower item_max_bytes.");
        }
        Limits inForce = heap.fit(heapBytes);
        if (inForce.memoryBytes() == 0) {
            throw new IOException("The heap may grow to " + (heapBytes >> 20) + " MiB, which leaves no room for items. "
                    + advice(machine) + ".");
        }
        return inForce;
    }

    /** Returns one warning about all lowered limits; empty if the heap is large enough. */
    public Optional<String> warning(Machine machine) {
        List<String> lowered = lowered(heap.written(), heap.fit(heapBytes));
        return lowered.isEmpty()
                ? Optional.empty()
                : Optional.of("The heap may grow only to " + (heapBytes >> 20) + " MiB. " + String.join(" ", lowered)
                        + " " + advice(machine) + " if clients need more.");
    }

    private List<String> lowered(Limits written, Limits inForce) {
        List<String> sentences = new ArrayList<>();
        if (inForce.memoryBytes() < written.memoryBytes()) {
            sentences.add("Items may take " + (inForce.memoryBytes() >> 20) + " MiB on this node instead of "
                    + (written.memoryBytes() >> 20) + " (limits.memory_bytes).");
        }
        if (inForce.itemMaxBytes() < written.itemMaxBytes()) {
            sentences.add("This node refuses values above " + inForce.itemMaxBytes() + " bytes instead of "
                    + written.itemMaxBytes() + " (limits.item_max_bytes).");
        }
        if (asksForConnections() && inForce.maxConnections() < written.maxConnections()) {
            sentences.add("This node serves at most " + inForce.maxConnections() + " clients instead of "
                    + written.maxConnections() + " (limits.max_connections).");
        }
        Budget.Size open = inForce.budgets().openTransactions();
        Budget.Size full = written.budgets().openTransactions();
        if (sizing == Sizing.LIMITED && !open.equals(full)) {
            sentences.add("A transaction may take " + (open.reserveBytes() >> 10) + " KiB on this node instead of "
                    + (full.reserveBytes() >> 10) + ", and all open transactions " + (open.limitBytes() >> 10)
                    + " KiB instead of " + (full.limitBytes() >> 10) + ".");
        }
        return sentences;
    }

    /** The default of {@code max_connections} needs a heap of 2 GiB, so a smaller heap lowers it without a warning. */
    private boolean asksForConnections() {
        return configured.settings().has(Schema.MAX_CONNECTIONS);
    }

    private String advice(Machine machine) {
        long heapMiB = sizing == Sizing.LIMITED
                ? Sizing.fullHeapMiB(configured, storedBytes, heap.partitions())
                : Math.max(
                        heap.heapMiBFor(heap.configuredHeapBytes()),
                        asksForConnections() ? heap.heapMiBForConnections() : 0);
        return sizing.adviceFor(heapMiB, machine);
    }
}
