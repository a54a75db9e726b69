package io.ringleader.net.peer;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the former members that dial this node. A <em>former member</em> has the name and the secret of the cluster,
 * and has missed its last recovery. But it has another cluster id or too old a release, so this node refuses it before
 * it learns of the recovery. Suppose two such nodes of three return: they serve as a second cluster.
 */
final class FormerMembers {
    /** A refused node dials again within a few seconds. */
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Refusal(InetSocketAddress address, long nanos) {}

    private final Map<Integer, Refusal> lastRefusals = new TreeMap<>();

    void onRefused(int node, InetSocketAddress address, long nowNanos) {
        forgetSilent(nowNanos);
        if (lastRefusals.size() < AddressBook.NODES_MAX) {
            lastRefusals.put(node, new Refusal(address, nowNanos));
        }
    }

    SortedMap<Integer, String> addresses(long nowNanos) {
        forgetSilent(nowNanos);
        SortedMap<Integer, String> addresses = new TreeMap<>();
        lastRefusals.forEach((node, refusal) -> addresses.put(node, AddressBook.text(refusal.address)));
        return addresses;
    }

    private void forgetSilent(long nowNanos) {
        lastRefusals.values().removeIf(refusal -> nowNanos - refusal.nanos > REMEMBERED_NANOS);
    }
}
