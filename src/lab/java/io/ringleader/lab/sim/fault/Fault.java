package io.ringleader.lab.sim.fault;

import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * One kind of fault, or a change that operators make at a bad moment. Each run draws which kinds of faults it has, and
 * how often each kind happens. To add a kind, write a constant or method that creates it, and add a line to
 * {@link Faults}.
 *
 * @param name the name in notes and counts
 * @param inject lets the fault happen now, if there is anything that it can hit. Returns whether it happened. A fault
 *     that ends by itself plans its end with {@link Scene#later}
 * @param end ends the lasting effects of the fault on a node at once. Cut links are not repaired here, but by
 *     {@code SimCluster.heal}
 */
public record Fault(String name, Predicate<Scene> inject, Hit end) {
    /** The effect of a fault on a node. */
    interface Hit {
        void at(Scene scene, int node);
    }

    /** Creates a fault without lasting effects. */
    Fault(String name, Predicate<Scene> inject) {
        this(name, inject, (scene, node) -> {});
    }

    /**
     * Creates a fault that hits a single node. {@code choice} chooses this node, or returns 0 if there is no node that
     * the fault could hit.
     */
    static Fault at(String name, ToIntFunction<Scene> choice, Hit hit, Hit end) {
        return new Fault(
                name,
                scene -> {
                    int node = choice.applyAsInt(scene);
                    if (node != 0) {
                        hit.at(scene, node);
                    }
                    return node != 0;
                },
                end);
    }

    /** Creates a fault that hits a single node and has no lasting effects. */
    static Fault at(String name, ToIntFunction<Scene> choice, Hit hit) {
        return at(name, choice, hit, (scene, node) -> {});
    }

    /** Ends the lasting effects of this fault on these nodes at once. */
    public void heal(Scene scene, Set<Integer> nodes) {
        nodes.forEach(node -> end.at(scene, node));
    }
}
