package io.ringleader.lab.script;

import java.util.Random;

/**
 * Returns the same numbers as {@link Random} in Java, even when it runs as JavaScript. The {@link Random} of TeaVM
 * computes {@code nextLong(bound)} in another way. With it, the nodes would have other election timeouts in the browser
 * than in the tests.
 */
final class PortableRandom extends Random {
    private static final long serialVersionUID = 1;

    PortableRandom(long seed) {
        super(seed);
    }

    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("The bound must be positive, not " + bound + ".");
        }
        long highest = bound - 1;
        if ((bound & highest) == 0) {
            return nextLong() & highest;
        }
        while (true) {
            long number = nextLong() >>> 1;
            long result = number % bound;
            // Skips the highest numbers. Otherwise small results would be more likely than large ones.
            if (number + highest - result >= 0) {
                return result;
            }
        }
    }
}
