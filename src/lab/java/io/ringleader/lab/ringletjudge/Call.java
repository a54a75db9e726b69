package io.ringleader.lab.ringletjudge;

import java.util.Locale;

/** The judge's form of Ringlet's {@code Request}, with the fields of its id and of its command. */
public record Call(
        long session, long sequence, Verb verb, String key, long flags, long number, long lifetime, String value) {
    /** The names are those of Ringlet's verbs. */
    public enum Verb {
        GET,
        GETS,
        SET,
        ADD,
        CAS,
        DELETE,
        INCR,
        WHERE,
        EXPIRE,
        OPEN_SESSION
    }

    /** An INCR adds 1. */
    public static Call of(Verb verb, String key) {
        return new Call(0, 0, verb, key, 0, verb == Verb.INCR ? 1 : 0, 0, "");
    }

    Call withId(long newSession, long newSequence) {
        return new Call(newSession, newSequence, verb, key, flags, number, lifetime, value);
    }

    Call withNumber(long newNumber) {
        return new Call(session, sequence, verb, key, flags, newNumber, lifetime, value);
    }

    /** Resembles the line that a client would type, and omits the fields that are 0. */
    @Override
    public String toString() {
        String line = verb.name().toLowerCase(Locale.ROOT) + " " + key;
        String item = " " + Story.quote(value)
                + (flags == 0 ? "" : " with flags " + flags)
                + (lifetime == 0 ? "" : " for " + lifetime + " s");
        String command = switch (verb) {
            case SET, ADD -> line + item;
            case CAS -> line + item + " if version " + Long.toUnsignedString(number);
            case INCR -> line + " " + Long.toUnsignedString(number);
            case EXPIRE -> "EXPIRE " + key + " with number " + number;
            case OPEN_SESSION -> "OPEN_SESSION";
            case GET, GETS, DELETE, WHERE -> line;
        };
        return session == 0 ? command : command + " (session " + session + ", sequence " + sequence + ")";
    }
}
