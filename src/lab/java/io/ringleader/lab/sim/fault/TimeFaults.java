package io.ringleader.lab.sim.fault;

import java.util.function.ToIntFunction;

/** Faults of clocks, and pauses of whole machines. */
final class TimeFaults {
    private static final int SMALL_JUMP_MILLIS = 1_000;
    private static final int LARGE_JUMP_MILLIS = 5 * 3_600_000;

    private TimeFaults() {}

    /**
     * Returns a function that chooses a node in the same way as {@code choice}. But if the cluster reads with leases,
     * the function chooses no node, because leases need monotonic clocks that neither jump nor stop.
     */
    private static ToIntFunction<Scene> withoutLeases(ToIntFunction<Scene> choice) {
        return scene -> scene.cluster().config().reads().lease() ? 0 : choice.applyAsInt(scene);
    }

    /** A wall clock is set wrong, forwards or back, by up to a second or by up to five hours. */
    static final Fault CLOCK_JUMP = Fault.at(
            "clock jump",
            Scene::anyNode,
            (scene, node) -> {
                int span = scene.random().nextBoolean() ? SMALL_JUMP_MILLIS : LARGE_JUMP_MILLIS;
                long offsetMillis = scene.between(-span, span);
                scene.cluster().note("the clock of " + node + " is set to be off by " + offsetMillis + " ms");
                scene.cluster().skew(node, offsetMillis);
            },
            (scene, node) -> scene.cluster().skew(node, 0));

    /**
     * The clocks and timers of a machine run too fast or too slow. The speeds of two machines differ at most as much as
     * the configuration allows.
     */
    static final Fault CLOCK_DRIFT = Fault.at(
            "clock drift",
            Scene::anyNode,
            (scene, node) -> {
                double apart = 1 + scene.cluster().config().reads().clockDriftMaxPercent() / 100.0;
                double rate = Math.pow(apart, scene.random().nextDouble() - 0.5);
                scene.cluster().note("the clocks of " + node + " run " + rate + " times as fast");
                scene.cluster().clock(node).setRate(rate);
            },
            (scene, node) -> scene.cluster().clock(node).setRate(1));

    /** A wall clock stops, and later shows the right time again. */
    static final Fault FROZEN_CLOCK = Fault.at(
            "frozen clock",
            Scene::anyNode,
            (scene, node) -> {
                scene.cluster().note("the wall clock of " + node + " stands still");
                scene.cluster().clock(node).freeze(true);
                scene.later(
                        scene.aboutMillis(2_000),
                        () -> scene.cluster().clock(node).freeze(false));
            },
            (scene, node) -> scene.cluster().clock(node).freeze(false));

    /** A machine is suspended. Its monotonic clock stands still during this time, but its wall clock goes on. */
    static final Fault ASLEEP = Fault.at(
            "machine asleep",
            withoutLeases(Scene::anyUpPreferablyLeader),
            (scene, node) -> scene.cluster().sleep(node, scene.aboutMillis(1_500)),
            (scene, node) -> scene.cluster().wake(node));

    /** A monotonic clock jumps ahead by up to hours, as when a virtual machine is moved. */
    static final Fault MONOTONIC_JUMP =
            Fault.at("monotonic clock jumps", withoutLeases(Scene::anyUp), (scene, node) -> {
                int span = scene.random().nextBoolean() ? SMALL_JUMP_MILLIS : LARGE_JUMP_MILLIS;
                long millis = scene.between(1, span);
                scene.cluster().note("the monotonic clock of " + node + " jumps ahead by " + millis + " ms");
                scene.cluster().clock(node).jumpAhead(millis);
            });

    /** All machines lose their power at once, and restart with wall clocks that are hours apart. */
    static final Fault COLD_START = Fault.at(
            "cold start with wrong clocks",
            Scene::anyUp,
            (scene, any) -> {
                for (int node : scene.cluster().nodes()) {
                    if (scene.cluster().isUp(node)) {
                        scene.cluster().crash(node);
                    }
                    scene.cluster().skew(node, scene.between(-LARGE_JUMP_MILLIS, LARGE_JUMP_MILLIS));
                }
            },
            (scene, node) -> scene.cluster().skew(node, 0));
}
