package io.ringleader.lab.sim.lasting;

import java.util.function.IntFunction;

/**
 * The keys of a program that keeps sessions: it stores new keys all the time, and later deletes nearly all of them, in
 * the same order. A node must not keep memory for the deleted keys.
 */
final class Churn {
    private static final int KEYS_OF_ROUND = 64;
    private static final int ROUNDS_KEPT = 4;
    /** Only every so many calls return commands, so that the run stays cheap. */
    private static final int CALLS_OF_ROUND = 8;

    private static final int SECONDS = 86_400;

    private final IntFunction<String> keyOfNumber;
    private int calls;

    /** @param keyOfNumber returns a different key for each number */
    Churn(IntFunction<String> keyOfNumber) {
        this.keyOfNumber = keyOfNumber;
    }

    /** Returns the next commands, none of which has an answer. */
    String next() {
        StringBuilder commands = new StringBuilder();
        if (++calls % CALLS_OF_ROUND != 0) {
            return "";
        }
        int first = calls / CALLS_OF_ROUND * KEYS_OF_ROUND;
        for (int i = first; i < first + KEYS_OF_ROUND; i++) {
            commands.append("set " + key(i) + " 0 " + (SECONDS + i) + " 1 noreply\r\n7\r\n");
        }
        int old = first - ROUNDS_KEPT * KEYS_OF_ROUND;
        for (int i = old + 1; old >= 0 && i < old + KEYS_OF_ROUND; i++) {
            commands.append("delete " + key(i) + " noreply\r\n");
        }
        return commands.toString();
    }

    /** Uses deleted keys again. Otherwise the hash table of the store would grow until all its parts are in use. */
    private String key(int number) {
        int inUse = (ROUNDS_KEPT + 1) * KEYS_OF_ROUND;
        return keyOfNumber.apply(number % KEYS_OF_ROUND == 0 ? inUse + number / KEYS_OF_ROUND : number % inUse);
    }
}
