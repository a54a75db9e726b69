package io.ringleader.lab.sim;

import io.ringleader.lab.spec.SpecViolation;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Raft;
import io.ringleader.raft.Step;
import io.ringleader.raft.StepObserver;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Passes each call to several observers of the same replica, one after the other.
 *
 * @param isObserved asked when the replica starts. If false, this class empties the list {@code all}
 */
record StepObservers(int partition, List<StepObserver> all, Predicate<Raft> isObserved) implements StepObserver {
    @Override
    public void started(Raft raft, Effects pending) {
        if (!isObserved.test(raft)) {
            all.clear();
        }
        call(each -> each.started(raft, pending));
    }

    @Override
    public void took(Raft raft, Step step, Effects pending) {
        call(each -> each.took(raft, step, pending));
    }

    @Override
    public void effectsTaken(Raft raft, Effects effects) {
        call(each -> each.effectsTaken(raft, effects));
    }

    @Override
    public void persisted(Raft raft, List<Durable> durables) {
        call(each -> each.persisted(raft, durables));
    }

    private void call(Consumer<StepObserver> step) {
        try {
            all.forEach(step);
        } catch (SpecViolation e) {
            throw new SimulationFailure(
                    "The specification is not followed in partition " + partition + ": " + e.getMessage());
        }
    }
}
