package io.ringleader.lab.sim.check;

import java.util.Locale;

/**
 * The faults of the product that are known, but not repaired yet. Each entry recognises its fault by the cause, so that it hides
 * no other fault. Whoever repairs a fault deletes its entry.
 */
public enum KnownFault {
    /**
     * A gateway gives each piece of a long answer its own timeout, so the whole answer has no time limit. One timeout for all
     * pieces would make huge gets fail.
     */
    TIMEOUT_PER_PIECE {
        @Override
        boolean explains(Delay delay) {
            return delay instanceof Delay.LateAnswer late && late.longestPieceMillis() <= late.limitMillis();
        }
    };

    abstract boolean explains(Delay delay);

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
