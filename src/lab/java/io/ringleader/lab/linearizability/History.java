package io.ringleader.lab.linearizability;

import java.util.List;

/**
 * All operations of all clients with their answers, from a {@link HistoryRecorder} or a file. Immutable.
 *
 * @param operations in the order of their invocations
 */
public record History(List<Operation> operations) {
    public History {
        operations = List.copyOf(operations);
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i).id() != i) {
                throw new IllegalArgumentException("Operation " + i + " of a history has the number "
                        + operations.get(i).id() + ".");
            }
        }
    }

    public int size() {
        return operations.size();
    }
}
