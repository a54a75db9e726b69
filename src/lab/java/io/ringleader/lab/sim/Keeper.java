package io.ringleader.lab.sim;

/** A part of the simulator that keeps objects for a node, such as the tasks that wait in a loop of the node. */
interface Keeper {
    /** Returns the objects that would be in the heap of a real node. */
    Iterable<?> kept();
}
