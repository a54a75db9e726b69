package io.ringleader.lab.mutants;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Searches for many faults with the same runs. A run has the faults that are not noticed yet. If the run fails, the
 * search repeats its seed with fewer and fewer faults. A fault counts as noticed if the seed fails with this fault
 * alone, and passes without any fault. Several threads may try seeds at the same time.
 */
final class FaultSearch {
    /** Runs a seed with the faults of these names. Returns the failure, or nothing if the run passes. */
    interface Runs {
        Optional<String> failure(long seed, List<String> faults);
    }

    /**
     * A seed that fails.
     *
     * @param faults one fault if the seed has noticed it; none if the unchanged program fails; several if the seed
     *     passes with each of these faults alone
     * @param tried how many seeds the search had tried
     */
    record Finding(List<String> faults, long seed, long tried, String failure) {}

    private final Set<String> disturbing;
    private final Runs runs;
    private final Consumer<Finding> findings;

    // The lock of this object guards the fields below.
    private final List<String> unnoticed;
    private long tried;

    /**
     * @param disturbing these faults change the course of most runs. A failure with them seldom repeats with one fault
     *     alone, so only odd seeds have them
     */
    FaultSearch(List<String> faults, Set<String> disturbing, Runs runs, Consumer<Finding> findings) {
        unnoticed = new ArrayList<>(faults);
        this.disturbing = disturbing;
        this.runs = runs;
        this.findings = findings;
    }

    synchronized List<String> unnoticed() {
        return List.copyOf(unnoticed);
    }

    synchronized long tried() {
        return tried;
    }

    void trySeed(long seed) {
        List<String> faults = new ArrayList<>(unnoticed());
        if (seed % 2 == 0 && !disturbing.containsAll(faults)) {
            faults.removeAll(disturbing);
        }
        Collections.shuffle(faults, new Random(seed)); // so the halves differ from seed to seed
        Optional<String> failure = runs.failure(seed, faults);
        synchronized (this) {
            tried++;
        }
        if (failure.isPresent()) {
            Optional<String> without = runs.failure(seed, List.of());
            if (without.isPresent()) {
                report(List.of(), seed, without.get());
            } else {
                narrow(faults, seed, failure.get());
            }
        }
    }

    /**
     * Tries each half of the faults, and then each fault alone. Both halves may pass, because a fault that does no harm
     * in this run can still change the course of the run.
     */
    private void narrow(List<String> faults, long seed, String failure) {
        Set<List<String>> parts = new LinkedHashSet<>();
        if (faults.size() > 1) {
            parts.add(faults.subList(0, faults.size() / 2));
            parts.add(faults.subList(faults.size() / 2, faults.size()));
            faults.forEach(fault -> parts.add(List.of(fault)));
        }
        for (List<String> part : parts) {
            Optional<String> ofPart = runs.failure(seed, part);
            if (ofPart.isPresent()) {
                narrow(part, seed, ofPart.get());
                return;
            }
        }
        report(faults, seed, failure);
    }

    private synchronized void report(List<String> faults, long seed, String failure) {
        if (faults.size() != 1 || unnoticed.remove(faults.get(0))) {
            findings.accept(new Finding(List.copyOf(faults), seed, tried, failure));
        }
    }
}
