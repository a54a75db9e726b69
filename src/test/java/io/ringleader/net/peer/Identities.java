package io.ringleader.net.peer;

import io.ringleader.recovery.RecoveryId;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;

/** Makes the identities of processes for tests. */
final class Identities {
    private static final AtomicLong LAST_ID = new AtomicLong(1_000);

    private Identities() {}

    /** Returns a new process with a new directory, which belongs to no cluster. */
    static Peers.Identity ofNewProcess(
            int node,
            String clusterName,
            InetSocketAddress address,
            SortedMap<String, String> agreement,
            Optional<String> secret) {
        return new Peers.Identity(
                node,
                clusterName,
                address,
                () -> agreement,
                secret.stream().toList(),
                new ProcessIds(LAST_ID.incrementAndGet(), LAST_ID.incrementAndGet()),
                () -> 0,
                () -> RecoveryId.NONE,
                new ClusterVersion());
    }
}
