package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.DiskFault;
import io.ringleader.lab.sim.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Draws the faults of a run. Some runs have only a few kinds of faults, some have about half of all kinds, and some
 * have nearly all. Suppose power losses hide the effects of slow disks. Runs with slow disks but without power losses
 * still show these effects. Each kind is rare or frequent by chance.
 */
public final class Faults {
    /** The name under which a fault also counts if it has followed another fault closely. */
    public static final String CLOSE = "a second one at the same node or partition within 200 ms";

    private static final int CLOSE_MILLIS = 200;
    private static final long OFTEN_MILLIS = 250;
    private static final long SELDOM_MILLIS = 8_000;
    /** The distance between the seeds of two kinds of faults. Seeds so far apart give unrelated numbers. */
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /**
     * All kinds of faults that need no change of the ring. Each line creates a fault, some of them with a random
     * strength.
     */
    private static final List<Function<Random, Fault>> ON_ANY_RING = List.of(
            random -> NodeFaults.POWER_LOSS,
            random -> NodeFaults.POWER_LOSS_AT_WRITE,
            random -> NodeFaults.POWER_LOSS_IN_RECOVERY,
            random -> NodeFaults.PROCESS_KILLED,
            random -> NodeFaults.ALL_LOSE_POWER,
            random -> NodeFaults.RESTART_STORM,
            random -> NodeFaults.PAUSE,
            random -> LinkFaults.split(false, upTo(random, 2_500)),
            random -> LinkFaults.split(true, upTo(random, 2_500)),
            random -> LinkFaults.cutPair(upTo(random, 4_000)),
            random -> LinkFaults.FLAPPING_LINK,
            random -> LinkFaults.CLOGGED_LINK,
            random -> LinkFaults.LOST_CONNECTION,
            random -> LinkFaults.slowNetwork((int) upTo(random, 100)),
            random -> StorageFaults.FAILED_SYNC,
            random -> StorageFaults.passing("failed write", DiskFault.FAILED_WRITE),
            random -> StorageFaults.passing("bit that flips on the way from the disk", DiskFault.FLIP_ON_READ),
            random -> StorageFaults.DISK_LOST,
            random -> StorageFaults.DURABLE_DAMAGE,
            random -> StorageFaults.FULL_DISK,
            random -> StorageFaults.slow("slow disk", 50),
            random -> StorageFaults.slow("stalled disk", 6_000),
            random -> StorageFaults.STALLED,
            random -> TimeFaults.CLOCK_JUMP,
            random -> TimeFaults.CLOCK_DRIFT,
            random -> TimeFaults.FROZEN_CLOCK,
            random -> TimeFaults.ASLEEP,
            random -> TimeFaults.MONOTONIC_JUMP,
            random -> TimeFaults.COLD_START,
            random -> NodeFaults.LEADERSHIP_TRANSFER,
            random -> NodeFaults.SNAPSHOT_NOW,
            random -> NodeFaults.POLITE_STOP,
            random -> OtherConfiguration.FAULT,
            random -> StorageFaults.NO_DESCRIPTORS,
            random -> NodeFaults.REPLICAS_COMPARED,
            random -> LinkFaults.REJECTED);

    /** The kinds of faults in which operators change the ring. About half of the runs have none of them. */
    private static final List<Function<Random, Fault>> RING_CHANGES = List.of(
            random -> RingChanges.NODES_ADDED,
            random -> RingChanges.NODE_REMOVED,
            random -> RingChanges.NODE_GONE,
            random -> RingChanges.MACHINE_REPLACED,
            random -> RingChanges.OTHER_REPLICAS,
            random -> RingChanges.CANCELLED,
            random -> RingChanges.TWO_AT_ONCE,
            random -> RingChanges.OLDER_FILE,
            random -> RingChanges.OTHER_PLACEMENT);

    private static final List<Function<Random, Fault>> ALL =
            Stream.concat(ON_ANY_RING.stream(), RING_CHANGES.stream()).toList();

    private record Planned(Fault fault, long meanMillis) {}

    private final List<Planned> planned = new ArrayList<>();
    /** The probability that another fault follows a fault closely, at the same node or partition. */
    private double closeShare;

    private static long upTo(Random random, int most) {
        return most / 10 + random.nextInt(most - most / 10);
    }

    /** Draws the faults of one run. */
    public static Faults draw(Random random) {
        Faults faults = new Faults();
        double share = List.of(0.1, 0.25, 0.5, 0.9).get(random.nextInt(4));
        long seed = random.nextLong();
        List<Function<Random, Fault>> kinds = new Random(seed).nextBoolean() ? ALL : ON_ANY_RING;
        for (int i = 0; i < kinds.size(); i++) {
            // Each kind has its own random numbers. So if you add a kind, the kinds before it in the list still get the
            // same numbers.
            Random own = new Random(seed + i * GOLDEN_GAMMA);
            Fault fault = kinds.get(i).apply(own);
            double rarity = own.nextDouble();
            if (own.nextDouble() < share) {
                long meanMillis = (long) (OFTEN_MILLIS * Math.pow((double) SELDOM_MILLIS / OFTEN_MILLIS, rarity));
                faults.planned.add(new Planned(fault, meanMillis));
            }
        }
        faults.closeShare = Settings.pick(random, 0.0, 0.2, 0.5) * (1 - share);
        return faults;
    }

    /** Returns the names of all kinds of faults. */
    public static List<String> names() {
        return ALL.stream().map(kind -> kind.apply(new Random(0)).name()).toList();
    }

    /** Returns the kinds of faults that this run has. */
    public List<Fault> drawn() {
        return planned.stream().map(Planned::fault).toList();
    }

    /** Begins to inject the faults. */
    public void begin(Scene scene, Consumer<String> happened) {
        planned.forEach(each -> plan(scene, each, happened));
    }

    private void plan(Scene scene, Planned each, Consumer<String> happened) {
        scene.later(scene.aboutMillis(each.meanMillis()), () -> {
            inject(scene, each.fault(), Scene.Aim.NONE, happened);
            plan(scene, each, happened);
        });
    }

    private void inject(Scene scene, Fault fault, Scene.Aim aim, Consumer<String> happened) {
        scene.aim(aim);
        boolean hit = fault.inject().test(scene);
        Scene.Aim where = scene.takeAim();
        if (!hit) {
            return;
        }
        happened.accept(fault.name());
        if (aim != Scene.Aim.NONE) {
            happened.accept(CLOSE);
        }
        if (scene.random().nextDouble() < closeShare) {
            scene.later(
                    Math.min(CLOSE_MILLIS, scene.aboutMillis(CLOSE_MILLIS / 3)),
                    () -> inject(scene, scene.oneOf(planned).fault(), where, happened));
        }
    }

    @Override
    public String toString() {
        return String.join(
                ", ",
                planned.stream()
                        .map(each -> each.fault().name() + " each " + each.meanMillis() + " ms")
                        .toList());
    }
}
