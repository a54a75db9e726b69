package io.ringleader.jepsen;

import io.ringleader.verify.linearizability.Answer.Status;
import io.ringleader.verify.linearizability.Command;
import io.ringleader.verify.linearizability.History;
import io.ringleader.verify.linearizability.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no money of a {@link Bank} is lost or made. It looks at each read of all accounts, at each audit, and at
 * the final state. Stateless.
 */
final class BankCheck {
    private static final int SHOWN_MAX = 20;
    private static final long ALL = Bank.ACCOUNTS * Bank.OPENED_WITH;

    private BankCheck() {}

    static Finding check(History history) {
        return check(history, true);
    }

    /**
     * @param areGetsWhole false if a get of several keys may show a part of a transaction, as with nodes of release
     *     0.1.0
     */
    static Finding check(History history, boolean areGetsWhole) {
        long audits = 0;
        List<Object> wrong = new ArrayList<>();
        Map<String, Integer> lastChanges = new TreeMap<>();
        Map<String, Map<String, Operation>> lastReads = new TreeMap<>();
        for (Operation o : history.operations()) {
            if (o.key() == null || !o.key().startsWith(Bank.PREFIX)) {
                continue;
            }
            if (o.key().endsWith(Bank.AUDIT)) {
                String sum = found(o);
                audits += o.isCompleted() && o.command() instanceof Command.Store ? 1 : 0;
                if (sum != null && Bank.balance(sum) != ALL) {
                    wrong.add(o.toString());
                }
            } else if (!(o.command() instanceof Command.Fetch)) {
                lastChanges.merge(Bank.bankOf(o.key()), o.completedAt(), Math::max);
            } else if (o.isCompleted()) {
                lastReads
                        .computeIfAbsent(Bank.bankOf(o.key()), bank -> new TreeMap<>())
                        .put(o.key(), o);
            }
        }
        lastReads.forEach((bank, reads) -> {
            boolean atRest =
                    reads.values().stream().allMatch(read -> read.invokedAt() > lastChanges.getOrDefault(bank, 0));
            List<String> values = reads.values().stream()
                    .map(BankCheck::found)
                    .filter(value -> value != null)
                    .toList();
            if (atRest
                    && !values.isEmpty()
                    && values.stream().mapToLong(Bank::balance).sum() != ALL) {
                wrong.add(bank + " has " + values);
            }
        });
        List<List<Operation>> gets = getsOfAll(history.operations());
        gets.stream().filter(get -> areGetsWhole && !hasAll(get)).forEach(get -> wrong.add("one get found " + get));
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(Finding.SUBJECTS, (long) lastReads.size());
        details.put("audits", audits);
        details.put("gets", (long) gets.size());
        details.put("wrong-count", (long) wrong.size());
        details.put("wrong", wrong.stream().limit(SHOWN_MAX).toList());
        return new Finding("bank", Finding.of(wrong.isEmpty()), details);
    }

    /**
     * The answered gets that read all accounts of a bank. In the history, such a get is a row of operations, one for
     * each account.
     */
    private static List<List<Operation>> getsOfAll(List<Operation> operations) {
        List<List<Operation>> gets = new ArrayList<>();
        for (int from = 0; from + Bank.ACCOUNTS <= operations.size(); from++) {
            List<Operation> get = operations.subList(from, from + Bank.ACCOUNTS);
            Operation first = get.get(0);
            boolean isOne = first.key() != null && first.key().startsWith(Bank.PREFIX);
            for (int i = 0; isOne && i < Bank.ACCOUNTS; i++) {
                Operation each = get.get(i);
                isOne = each.isCompleted()
                        && each.command() instanceof Command.Fetch
                        && each.key().equals(Bank.bankOf(first.key()) + "." + i)
                        && each.invokedAt() == first.invokedAt() + i;
            }
            if (isOne) {
                gets.add(get);
            }
        }
        return gets;
    }

    /** Whether the get found all the money, or no account at all. One transaction opens all accounts of a bank. */
    private static boolean hasAll(List<Operation> get) {
        List<String> found = get.stream()
                .map(BankCheck::found)
                .filter(value -> value != null)
                .toList();
        return found.isEmpty() || found.stream().mapToLong(Bank::balance).sum() == ALL;
    }

    /** The value that the operation found or has written. Null if there was none, or if the outcome is unknown. */
    private static String found(Operation o) {
        if (!o.isCompleted()) {
            return null;
        }
        return o.command() instanceof Command.Store store
                ? store.value()
                : o.answer().status() == Status.HIT ? o.answer().value() : null;
    }
}
