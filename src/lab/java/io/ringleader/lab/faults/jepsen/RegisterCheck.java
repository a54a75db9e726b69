package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.faults.jepsen.Registers.Value;
import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.ListTransaction;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.linearizability.StrictSerializability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that all reads and transactions of {@link Registers} fit into one order. Each value names the version that it
 * replaced, so the check knows all earlier versions of a register, too. Used once.
 */
final class RegisterCheck {
    /** For each version, the operations that write it: one for each register that the transaction changes. */
    private final Map<Integer, List<Operation>> writes = new LinkedHashMap<>();

    private final Map<Integer, Value> values = new HashMap<>();

    private RegisterCheck() {}

    static Finding check(History history) {
        return new RegisterCheck().judge(history);
    }

    private Finding judge(History history) {
        List<Operation> reads = new ArrayList<>();
        for (Operation o : history.operations()) {
            if (o.key() == null || !o.key().startsWith(Registers.PREFIX) || o.outcome() == Outcome.NOT_APPLIED) {
                continue;
            }
            if (o.command() instanceof Command.Store store) {
                Value value = Value.parse(store.value());
                values.put(value.version(), value);
                writes.computeIfAbsent(value.version(), _ -> new ArrayList<>()).add(o);
            } else if (o.isCompleted()) {
                reads.add(o);
            }
        }
        List<ListTransaction> transactions = new ArrayList<>();
        for (Operation o : reads) {
            int version = o.answer().status() == Status.HIT
                    ? Value.parse(o.answer().value()).version()
                    : Registers.NONE;
            transactions.add(new ListTransaction(
                    o.invokedAt(), o.completedAt(), Map.of(o.key(), until(o.key(), version)), Map.of()));
        }
        writes.forEach((version, operations) -> transactions.add(transaction(version, operations)));
        Optional<String> violation = StrictSerializability.violation(transactions);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(Finding.SUBJECTS, (long) writes.size());
        details.put("operations", (long) transactions.size());
        details.put("violation", violation.orElse(""));
        return new Finding("registers", Finding.of(violation.isEmpty()), details);
    }

    /** All versions of the register up to this one. */
    private List<Integer> until(String key, int version) {
        LinkedList<Integer> versions = new LinkedList<>();
        int at = version;
        while (at != Registers.NONE) {
            versions.addFirst(at);
            Value value = values.get(at);
            at = value == null
                    ? Registers.NONE
                    : value.read().get(key); // the checker reports that no operation has written it
        }
        return versions;
    }

    private ListTransaction transaction(int version, List<Operation> operations) {
        long invoked = Long.MAX_VALUE;
        long returned = 0;
        Map<String, Integer> written = new HashMap<>();
        for (Operation o : operations) {
            invoked = Math.min(invoked, o.invokedAt());
            returned = Math.max(returned, o.isCompleted() ? o.completedAt() : ListTransaction.NEVER);
            written.put(o.key(), version);
        }
        Map<String, List<Integer>> read = new HashMap<>();
        if (returned != ListTransaction.NEVER) {
            values.get(version).read().forEach((key, found) -> read.put(key, until(key, found)));
        }
        return new ListTransaction(invoked, returned, read, written);
    }
}
