package io.ringleader.lab.sim;

import java.util.function.BooleanSupplier;

/** The time in which clients live, simulated or real. One thread runs all tasks, and only in {@link #runUntil}. */
public interface World {
    long wallMillis();

    void after(long delayMillis, Runnable task);

    /** Runs tasks until the condition holds. Returns false if the condition did not hold within the time. */
    boolean runUntil(BooleanSupplier condition, long maxMillis);
}
