package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.mark.Marks;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Answers the {@link Marks} of the product in one run: draws its sizes, and counts the rare places that it reaches. */
public final class DrawnSizes implements Marks.Simulator {
    private final long seed;
    private final Coverage coverage;
    /** The probability that a size is smaller than usual. */
    private final double share;

    private final Map<String, Integer> sizes = new TreeMap<>();

    private final Map<String, Integer> floors = new TreeMap<>();

    private final Set<String> smaller = new TreeSet<>();

    /** @param planned the sizes that are not drawn here */
    public DrawnSizes(long seed, double share, Map<String, Integer> planned, Coverage coverage) {
        sizes.putAll(planned);
        this.seed = seed;
        this.share = share;
        this.coverage = coverage;
    }

    /** Lets these sizes be no smaller than the clients of the run need. Call this before the run. */
    DrawnSizes atLeast(Map<String, Integer> needed) {
        floors.putAll(needed);
        return this;
    }

    @Override
    public void reached(String place) {
        coverage.saw(Coverage.MARK + place);
    }

    @Override
    public int size(String name, int least, int usual) {
        return sizes.computeIfAbsent(name, _ -> {
            // Each size has its own random numbers, so a new size in the product does not change the other sizes.
            Random random = Draws.randomOf(seed + ((long) name.hashCode() << Integer.SIZE));
            int small = Math.max(least, Draws.nearBoundary(random, Math.min(usual, least * pick(random, 2, 8, 64))));
            if (random.nextDouble() >= share) {
                return usual;
            }
            smaller.add(name);
            return Math.max(small, floors.getOrDefault(name, 0));
        });
    }

    @Override
    public String toString() {
        return smaller.stream()
                .map(name -> name + "=" + sizes.get(name))
                .toList()
                .toString();
    }
}
