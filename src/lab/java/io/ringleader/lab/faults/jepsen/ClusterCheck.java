package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.common.Await.NotReadyError;
import io.ringleader.lab.faults.jepsen.Finding.Validity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects and judges what goes wrong with the processes of one run. This class is not thread-safe. */
final class ClusterCheck {
    /** The name of the detail that lists what went wrong. */
    static final String PROBLEMS = "problems";

    private final List<String> problems = new ArrayList<>();
    private boolean isInvalid;
    private boolean wasNotReady;

    /** Makes the run invalid. */
    void problem(String description) {
        problems.add(description);
        isInvalid = true;
    }

    /** Records why the run ended early. A suppressed error counts, too: it may be a broken rule in a proxy's log. */
    void endedBy(Throwable error) {
        if (error instanceof NotReadyError) {
            problems.add(error.getMessage());
            wasNotReady = true;
        } else {
            problem(String.valueOf(error.getMessage()));
        }
        for (Throwable suppressed : error.getSuppressed()) {
            endedBy(suppressed);
        }
    }

    /**
     * Takes a finding about whether the run has tested enough. Suppose the nodes never start: then no operation
     * succeeds, but no answer is wrong. So such a finding is "not ready" instead of "invalid".
     */
    Finding excusedIfNotReady(Finding coverage) {
        return wasNotReady && coverage.validity() == Validity.INVALID
                ? new Finding(coverage.name(), Validity.NOT_READY, coverage.details())
                : coverage;
    }

    Finding check(long localReads, List<String> strangeAnswers) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(PROBLEMS, problems.stream().distinct().toList());
        details.put("local-reads", localReads);
        details.put("strange-answers", strangeAnswers);
        Validity otherwise = wasNotReady ? Validity.NOT_READY : Validity.VALID;
        return new Finding("cluster", isInvalid || !strangeAnswers.isEmpty() ? Validity.INVALID : otherwise, details);
    }
}
