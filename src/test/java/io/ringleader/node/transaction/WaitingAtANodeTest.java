package io.ringleader.node.transaction;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;

/** The tests of waiting, for the clients of a node that does not lead the partition of {@code lock}. */
class WaitingAtANodeTest extends WaitingTest {
    private int node;

    @Override
    void openGateway() {
        node = cluster.otherThan(leader());
    }

    @Override
    TextClient client() {
        return cluster.client(node);
    }

    @Override
    String host() {
        return SimCluster.host(node);
    }

    @Override
    void stopGateway() {
        cluster.stop(node);
    }

    @Override
    void freezeGateway(long millis) {
        cluster.pause(node, millis);
    }
}
