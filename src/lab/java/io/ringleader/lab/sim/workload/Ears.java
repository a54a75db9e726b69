package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Command;

/**
 * Receives each outcome before it is recorded, and may change it. Tests record wrong answers in this way, to show that
 * the checker finds them.
 */
@FunctionalInterface
public interface Ears {
    Ears GOOD = (key, command, heard) -> heard;

    /**
     * @param key null for a flush of all keys
     * @return the outcome to record
     */
    Heard hear(String key, Command command, Heard heard);
}
