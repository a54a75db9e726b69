package io.ringleader.lab.linearizability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The configurations that the search has visited. A configuration is the set of operations that the search has put into
 * its order so far, and the state after them. Only this set and this state decide what can follow. So the search visits
 * each configuration only once (Lowe 2017, section 3). Otherwise it would try every permutation.
 *
 * <p>The search can skip even more, because a valid order may leave out operations with an unknown outcome. Suppose two
 * configurations differ only in operation 7, whose outcome is unknown. Everything that can follow with operation 7 can
 * also follow without it. So the search skips the configuration with operation 7.
 *
 * @param <S> the states of the model
 */
final class Configurations<S> {
    private final Map<Key<S>, List<long[]>> seen = new HashMap<>();
    private int size;

    /** The state and the completed operations of a configuration. Operations with an unknown outcome are left out. */
    private record Key<S>(int firstWord, long[] words, S state) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key<?> key
                    && firstWord == key.firstWord
                    && Arrays.equals(words, key.words)
                    && state.equals(key.state);
        }

        @Override
        public int hashCode() {
            return (31 * firstWord + Arrays.hashCode(words)) * 31 + state.hashCode();
        }
    }

    /**
     * Remembers a configuration.
     *
     * @param completed the numbers of the completed operations in the configuration
     * @param unknown the numbers of its operations with an unknown outcome
     * @return false if the search can skip the configuration, because nothing new can follow from it
     */
    boolean add(BitSet completed, BitSet unknown, S state) {
        List<long[]> used = seen.computeIfAbsent(key(completed, state), key -> new ArrayList<>(1));
        long[] words = unknown.toLongArray();
        for (long[] fewer : used) {
            if (isSubset(fewer, words)) {
                return false;
            }
        }
        size -= used.size();
        used.removeIf(more -> isSubset(words, more));
        used.add(words);
        size += used.size();
        return true;
    }

    /** Returns the number of remembered configurations. */
    int size() {
        return size;
    }

    /**
     * Returns a compact key for the completed operations and the state. A configuration usually contains all of the
     * first operations, so the first words of the bit set are full. The key contains only the number of these full
     * words, and the words after them.
     */
    private static <S> Key<S> key(BitSet completed, S state) {
        int firstWord = completed.nextClearBit(0) / Long.SIZE;
        int firstBit = firstWord * Long.SIZE;
        long[] words =
                completed.get(firstBit, Math.max(firstBit, completed.length())).toLongArray();
        return new Key<>(firstWord, words, state);
    }

    private static boolean isSubset(long[] few, long[] many) {
        for (int i = 0; i < few.length; i++) {
            if ((few[i] & ~(i < many.length ? many[i] : 0)) != 0) {
                return false;
            }
        }
        return true;
    }
}
