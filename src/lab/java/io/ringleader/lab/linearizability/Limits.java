package io.ringleader.lab.linearizability;

/**
 * The limits of the search for one key. If the search exceeds one of them, it ends without a decision. The number of
 * steps limits the time, because this package reads no clock. The number of configurations limits the memory. Each
 * configuration takes about 200 bytes, and more if it contains a value that no other configuration contains.
 *
 * @param maxSteps how many steps of the model the search may take. A million steps take about a second
 * @param maxConfigurations how many configurations the search may remember
 */
public record Limits(long maxSteps, int maxConfigurations) {
    public static final Limits STANDARD = new Limits(20_000_000, 2_000_000);

    public Limits {
        if (maxSteps < 1 || maxConfigurations < 1) {
            throw new IllegalArgumentException("A search needs room, but may take " + maxSteps + " steps and remember "
                    + maxConfigurations + " configurations.");
        }
    }
}
