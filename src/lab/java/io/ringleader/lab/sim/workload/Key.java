package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Operation.Outcome;
import java.util.SortedMap;
import java.util.TreeMap;

/** A key that clients use, and what they must know about it to choose sensible commands. */
final class Key {
    /** The commands that clients use on a key. */
    enum Use {
        /** All commands, without expiry. */
        MIXED,
        /** All commands, with times to live. */
        TIMED,
        /** Unique words are prepended and appended. */
        WORDS,
        /** The value is incremented by one. */
        TALLY
    }

    /**
     * If more than this many commands on a key have an unknown outcome, clients use a new key instead. Otherwise the
     * checker would take too long to find an order of the commands.
     */
    private static final int UNKNOWN_MAX = 6;

    private static final int OPERATIONS_MAX = 250;
    private static final int UNDER_WAY_MAX = 5;

    final String name;
    final Use use;
    int operations;
    int underWay;
    int unknown;
    /** The last cas id that a client has seen for this key. */
    long cas = 1;

    /** The cas id that clients saw before {@link #cas}. */
    long formerCas = 1;

    /** For a {@link Use#WORDS} key, how often each word was added. */
    final SortedMap<String, Times> words = new TreeMap<>();

    /** For a {@link Use#TALLY} key, how often the key was incremented. */
    final Times counted = new Times();

    /**
     * The last change of the key. {@link Sequel#UNCLEAR} if other commands on the key were under way at the same time.
     */
    Sequel sequel = Sequel.UNCLEAR;

    /** How often something was added to a key. */
    static final class Times {
        /** The number of commands that certainly took effect. */
        int certain;
        /** The number of commands with an unknown outcome. Each of them took effect once or not at all. */
        int perhaps;

        void add(Heard heard, Status done) {
            certain += heard.isKnown() && heard.answer().status() == done ? 1 : 0;
            perhaps += heard.outcome() == Outcome.UNKNOWN ? 1 : 0;
        }

        boolean canBe(long found) {
            return found >= certain && found <= certain + perhaps;
        }

        @Override
        public String toString() {
            return certain + " times for certain, and " + perhaps + " times perhaps";
        }
    }

    /**
     * The last change of a key. If a later read finds no item, this shows why: the item has expired, or was flushed.
     */
    enum Sequel {
        UNCLEAR,
        STORED_TO_EXPIRE,
        STORED,
        STORED_AND_FLUSHED
    }

    Key(String name, Use use) {
        this.name = name;
        this.use = use;
    }

    /** Returns whether clients have used this key enough, and should use a new key instead. */
    boolean isWorn() {
        return unknown > UNKNOWN_MAX || operations > OPERATIONS_MAX;
    }

    boolean isBusy() {
        return underWay >= UNDER_WAY_MAX;
    }

    void mayBeFlushed() {
        sequel = sequel == Sequel.STORED ? Sequel.STORED_AND_FLUSHED : Sequel.UNCLEAR;
    }

    void sawCas(long seen) {
        if (seen != cas) {
            formerCas = cas;
            cas = seen;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
