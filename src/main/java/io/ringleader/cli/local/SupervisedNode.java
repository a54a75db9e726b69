package io.ringleader.cli.local;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** One node of a {@link Supervisor}. The lock of the supervisor guards the fields. */
final class SupervisedNode {
    /** The node waits for {@link #restartAtNanos}, runs, or has stopped for good. */
    enum State {
        WAITING,
        RUNNING,
        GONE
    }

    final NodeConfig config;
    State state = State.WAITING;

    /** The latest process of the node; null before the first start. */
    Process process;

    /** Copies the output of {@link #process} until it ends. */
    Thread copier;

    /** Whether {@link #process}, or the process that the user has started instead, accepts clients. */
    boolean accepts;

    /** Whether the node is gone, and the user was told how to start it by hand. */
    boolean isLeftToUser;

    long startedAtNanos;
    long restartAtNanos = System.nanoTime();
    long backoffMillis;

    SupervisedNode(NodeConfig config) {
        this.config = config;
    }

    /** The address at which this machine reaches the client port. */
    InetSocketAddress address() {
        HostPort client = config.client();
        return client.isWildcard()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), client.port())
                : client.toSocketAddress();
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    @Override
    public String toString() {
        return "node " + config.id() + (process == null ? "" : " (pid " + process.pid() + ")");
    }
}
