package io.ringleader.lab.ringlet;

/**
 * One operation on one key. A field that the verb does not need is 0 or empty.
 *
 * @param flags a number that a client stores beside its value
 * @param number for CAS, the version that the item must have; for INCR, the amount to add. It is unsigned
 */
record Command(Verb verb, String key, long flags, long number, String value) {
    enum Verb {
        GET,
        GETS,
        SET,
        ADD,
        CAS,
        DELETE,
        INCR,
        /** Asks a replica of the key's partition for its voters and its leader. */
        WHERE,
        /** Comes from a {@link Router}, not from a client. The key only chooses the partition. */
        OPEN_SESSION
    }

    static Command of(Verb verb, String key) {
        return new Command(verb, key, 0, 0, "");
    }

    boolean isRead() {
        return verb == Verb.GET || verb == Verb.GETS || verb == Verb.WHERE;
    }

    int partition() {
        return Ring.partitionOf(key);
    }
}
