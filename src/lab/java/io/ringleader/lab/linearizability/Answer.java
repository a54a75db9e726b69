package io.ringleader.lab.linearizability;

/**
 * The answer to one operation. A field is null if the answer did not contain it. The checker ignores such a field.
 * Immutable.
 *
 * @param value the item's value in Latin-1, one character per byte
 * @param clientFlags the item's flags, unsigned
 * @param cas the item's cas id
 * @param number the result of incr or decr, unsigned
 * @param ttlSeconds the item's time to live, -1 if it never expires
 * @param stale whether {@code mg} has answered with the flag X: the value is out of date
 * @param taken whether {@code mg} has answered with the flag Z: another client has won the right to renew the value
 * @param won whether {@code mg} has answered with the flag W: this client has won the right to renew the value
 */
public record Answer(
        Status status,
        String value,
        Integer clientFlags,
        Long cas,
        Long number,
        Long ttlSeconds,
        Boolean stale,
        Boolean taken,
        Boolean won) {

    /** The answers of the classic protocol. Each answer of the other protocols corresponds to one of them. */
    public enum Status {
        STORED,
        NOT_STORED,
        EXISTS,
        NOT_FOUND,
        DELETED,
        TOUCHED,
        OK,
        /** A get found the item. */
        HIT,
        /** A get found no item. The checker rejects this answer if the key certainly had an item. */
        MISS,
        /** incr or decr computed a number. */
        NUMBER,
        NON_NUMERIC,
        /**
         * The client does not know whether the command was applied or refused. But it knows that the command cannot
         * take effect later.
         */
        ANY
    }

    public static Answer of(Status status) {
        return new Answer(status, null, null, null, null, null, null, null, null);
    }

    public static Answer stored() {
        return of(Status.STORED);
    }

    public static Answer notStored() {
        return of(Status.NOT_STORED);
    }

    public static Answer exists() {
        return of(Status.EXISTS);
    }

    public static Answer notFound() {
        return of(Status.NOT_FOUND);
    }

    public static Answer deleted() {
        return of(Status.DELETED);
    }

    public static Answer touched() {
        return of(Status.TOUCHED);
    }

    public static Answer ok() {
        return of(Status.OK);
    }

    public static Answer miss() {
        return of(Status.MISS);
    }

    public static Answer nonNumeric() {
        return of(Status.NON_NUMERIC);
    }

    public static Answer any() {
        return of(Status.ANY);
    }

    public static Answer hit(String value) {
        return new Answer(Status.HIT, value, null, null, null, null, null, null, null);
    }

    public static Answer hit(String value, int clientFlags) {
        return new Answer(Status.HIT, value, clientFlags, null, null, null, null, null, null);
    }

    public static Answer number(long number) {
        return new Answer(Status.NUMBER, null, null, null, number, null, null, null, null);
    }

    public Answer withCas(long newCas) {
        return new Answer(status, value, clientFlags, newCas, number, ttlSeconds, stale, taken, won);
    }

    public Answer withTtl(long newTtlSeconds) {
        return new Answer(status, value, clientFlags, cas, number, newTtlSeconds, stale, taken, won);
    }

    public Answer withMarks(boolean isStale, boolean isTaken, boolean hasWon) {
        return new Answer(status, value, clientFlags, cas, number, ttlSeconds, isStale, isTaken, hasWon);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(status.name());
        add(text, "value", value == null ? null : Text.quoted(value));
        add(text, "flags", clientFlags == null ? null : Integer.toUnsignedString(clientFlags));
        add(text, "cas", cas == null ? null : Long.toUnsignedString(cas));
        add(text, "number", number == null ? null : Long.toUnsignedString(number));
        add(text, "ttl", ttlSeconds);
        add(text, "stale", stale);
        add(text, "taken", taken);
        add(text, "won", won);
        return text.toString();
    }

    private static void add(StringBuilder text, String name, Object what) {
        if (what != null) {
            text.append(' ').append(name).append('=').append(what);
        }
    }
}
