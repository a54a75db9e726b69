package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.ListTransaction;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.linearizability.StrictSerializability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that all transactions and plain commands of the workload {@code transactions} fit into one order. In this
 * workload, each value is a list of numbers. A transaction appends the same new number to two or three lists, so this
 * number shows which changes belong to the transaction. Stateless.
 */
final class TransactionCheck {
    static final String PREFIX = "shared";

    private TransactionCheck() {}

    static Finding check(History history) {
        List<ListTransaction> transactions = new ArrayList<>();
        Map<Integer, List<Operation>> writes = new LinkedHashMap<>();
        for (Operation o : history.operations()) {
            if (o.key() == null || !o.key().startsWith(PREFIX) || o.outcome() == Outcome.NOT_APPLIED) {
                continue;
            }
            if (o.command() instanceof Command.Store store) {
                List<Integer> elements = elements(store.value());
                writes.computeIfAbsent(elements.getLast(), _ -> new ArrayList<>())
                        .add(o);
            } else if (o.isCompleted()
                    && (o.answer().status() == Status.HIT || o.answer().status() == Status.MISS)) {
                List<Integer> seen =
                        o.answer().status() == Status.HIT ? elements(o.answer().value()) : List.of();
                transactions.add(new ListTransaction(o.invokedAt(), o.completedAt(), Map.of(o.key(), seen), Map.of()));
            }
        }
        int several = 0;
        for (Map.Entry<Integer, List<Operation>> each : writes.entrySet()) {
            several += each.getValue().size() > 1 ? 1 : 0;
            transaction(each.getKey(), each.getValue()).ifPresent(transactions::add);
        }
        Optional<String> violation = StrictSerializability.violation(transactions);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(Finding.SUBJECTS, (long) several);
        details.put("operations", (long) transactions.size());
        details.put("violation", violation.orElse(""));
        return new Finding("transactions", Finding.of(violation.isEmpty()), details);
    }

    /** The transaction with this element, or nothing if its answer says that nothing was stored. */
    private static Optional<ListTransaction> transaction(int element, List<Operation> writes) {
        long invoked = Long.MAX_VALUE;
        long returned = 0;
        Map<String, List<Integer>> reads = new HashMap<>();
        Map<String, Integer> appends = new HashMap<>();
        for (Operation o : writes) {
            if (o.isCompleted() && o.answer().status() != Status.STORED) {
                return Optional.empty();
            }
            invoked = Math.min(invoked, o.invokedAt());
            returned = Math.max(returned, o.isCompleted() ? o.completedAt() : ListTransaction.NEVER);
            appends.put(o.key(), element);
            Command.Store store = (Command.Store) o.command();
            if (store.mode() != Command.Mode.APPEND) {
                List<Integer> elements = elements(store.value());
                reads.put(o.key(), elements.subList(0, elements.size() - 1));
            }
        }
        boolean known = returned != ListTransaction.NEVER;
        return Optional.of(new ListTransaction(invoked, returned, known ? reads : Map.of(), appends));
    }

    private static List<Integer> elements(String value) {
        return Arrays.stream(value.strip().split(" ")).map(Integer::valueOf).toList();
    }
}
