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
        VALID("true"),
        UNKNOWN(":unknown"),
        INVALID("false");

        /** The value in EDN. */
        final String edn;

        Validity(String edn) {
            this.edn = edn;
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
