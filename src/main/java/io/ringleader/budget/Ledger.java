package io.ringleader.budget;

import java.util.List;
import java.util.stream.Collectors;

/** All budgets of one node. Any thread may use a ledger. */
public record Ledger(List<Budget> budgets) {
    public Ledger {
        budgets = List.copyOf(budgets);
    }

    /** Describes the budgets that have ever been above their limits; empty if there are none. */
    public String exceeded() {
        return budgets.stream()
                .filter(budget -> budget.peakBytes() > budget.peakLimitBytes())
                .map(budget -> " " + budget.peakBytes() + " bytes in the budget "
                        + budget.size().name() + ", whose limit is "
                        + budget.peakLimitBytes() + ";")
                .collect(Collectors.joining());
    }

    /** Describes the budgets that have holders or waiters. A node at rest has none, so the result is empty. */
    public String held() {
        return budgets.stream()
                .filter(budget -> budget.usedBytes() != 0 || budget.waiters() > 0)
                .map(budget -> " " + budget.usedBytes() + " bytes and " + budget.waiters() + " waiters in the budget "
                        + budget.size().name() + ";")
                .collect(Collectors.joining());
    }
}
