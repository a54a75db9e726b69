package io.ringleader.lab.movejudge;

import io.ringleader.lab.ringletjudge.SimulatedClock;
import java.time.Duration;
import java.util.SplittableRandom;

/** What all parts of one run share. */
record World(
        MoveParts parts, SimulatedClock clock, SplittableRandom random, Story story, Commands commands, Ledger ledger) {
    static World of(MoveParts parts, long seed) {
        SimulatedClock clock = new SimulatedClock();
        Story story = new Story(clock::nowMillis);
        Commands commands = new Commands(parts.ringlet());
        return new World(parts, clock, new SplittableRandom(seed), story, commands, new Ledger(commands, story));
    }

    long now() {
        return clock.nowMillis();
    }

    void after(long millis, Runnable task) {
        var _ = clock.after(Duration.ofMillis(millis), task);
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }
}
