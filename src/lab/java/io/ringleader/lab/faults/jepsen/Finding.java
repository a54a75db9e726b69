package io.ringleader.lab.faults.jepsen;

import java.util.Collection;
import java.util.Map;

/**
 * The result of one check. Immutable.
 *
 * @param name of the check
 * @param details for results.edn: texts, numbers, booleans, lists and maps
 */
record Finding(String name, Validity validity, Map<String, Object> details) {
    /** Jepsen's {@code :valid?}. Later values are worse. */
    enum Validity {
        VALID("true", "valid"),
        UNKNOWN(":unknown", "undecided"),
        /** The run ended early, because nodes or proxies did not serve in time. Jepsen has no such value. */
        NOT_READY(":not-ready", "not ready"),
        INVALID("false", "invalid");

        /** The value in EDN. */
        final String edn;
        /** The value in the manual. */
        final String words;

        Validity(String edn, String words) {
            this.edn = edn;
            this.words = words;
        }

        boolean failsTheCommand() {
            return this == NOT_READY || this == INVALID;
        }
    }

    /** The name of the detail that says how many keys were judged. If there were none, the check says nothing. */
    static final String SUBJECTS = "keys";

    boolean hasSubjects() {
        return (Long) details.get(SUBJECTS) > 0;
    }

    static Validity of(boolean isValid) {
        return isValid ? Validity.VALID : Validity.INVALID;
    }

    /** The worst result of these. */
    static Validity all(Collection<Finding> findings) {
        return findings.stream().map(Finding::validity).max(Validity::compareTo).orElse(Validity.UNKNOWN);
    }
}
