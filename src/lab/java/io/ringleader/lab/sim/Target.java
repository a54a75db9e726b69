package io.ringleader.lab.sim;

import java.util.Random;

/** A cluster as its clients see it. Clients that know only this interface work on simulated and on real nodes. */
public interface Target {
    World world();

    int anyNode(Random random);

    /** Opens a connection to the node. */
    TextClient client(int node);

    /** Returns the error that a client throws if it has received a wrong reply. The cause may be null. */
    SimulationFailure failure(String what, Throwable cause);
}
