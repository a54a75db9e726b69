package io.ringleader.lab.sim.fault;

import java.util.List;

/** The state into which a fault has put a node or a link, for a time. */
public final class Trouble {
    public final Hit hit;
    final String state;
    /** One node, both ends of a link, or no node if the whole cluster has the trouble. */
    public final List<Integer> nodes;

    /** Null after the end, because this task may keep a whole machine in memory. */
    Runnable end;

    public final long beganMillis;
    long endedMillis = Long.MAX_VALUE;

    Trouble(Hit hit, String state, List<Integer> nodes, Runnable end) {
        this.hit = hit;
        this.state = state;
        this.nodes = nodes;
        this.end = end;
        beganMillis = hit.cluster().nowMillis();
    }

    /** Returns when the trouble has ended; {@link Long#MAX_VALUE} if it still lasts. */
    public long endedMillis() {
        return endedMillis;
    }

    public boolean is(Fault.Trait trait) {
        return hit.fault().is(trait);
    }

    public boolean isSecondProcessOf(int node) {
        return state.equals(Scene.SECOND_PROCESS) && nodes.contains(node);
    }

    @Override
    public String toString() {
        return hit.fault().name() + " " + nodes;
    }
}
