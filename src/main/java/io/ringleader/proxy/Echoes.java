package io.ringleader.proxy;

import io.ringleader.gateway.ServerIds;
import io.ringleader.gateway.link.LinkMessage.Echo;
import io.ringleader.gateway.routing.Lags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds out which nodes are {@linkplain Lags slow} for this proxy, and for each node. */
final class Echoes {
    final Lags lags;
    /** By node: the nodes that are slow for it, from its last answer. */
    private final Map<Integer, List<Integer>> reports = new HashMap<>();

    private List<Integer> slow = List.of();

    Echoes(long electionTimeoutMinNanos) {
        lags = new Lags(ServerIds.NO_NODE, electionTimeoutMinNanos);
    }

    /** Sends an echo on each link. Returns the slow nodes by observer, where this proxy has the id {@code self}. */
    Map<Integer, List<Integer>> ask(int self, List<DialledLink> links, long nowNanos) {
        List<Integer> nodes = new ArrayList<>();
        for (DialledLink link : links) {
            nodes.add(link.node().id());
            lags.onBytes(link.node().id(), link.takeTraffic());
            if (link.isBlocked()) {
                lags.onBlocked(link.node().id());
            }
            link.send(new Echo(nowNanos, List.of()));
        }
        lags.onAsked(nodes, nowNanos);
        slow = lags.isAnyLate() ? List.copyOf(lags.slowAmong(nodes, slow).keySet()) : List.of();
        reports.keySet().retainAll(nodes);
        Map<Integer, List<Integer>> all = new HashMap<>(reports);
        all.put(self, slow);
        all.values().removeIf(List::isEmpty);
        return all;
    }

    void onAnswer(DialledLink link, Echo answer, long nowNanos) {
        int node = link.node().id();
        lags.onBytes(node, link.takeTraffic());
        lags.onAnswer(node, answer.askedNanos(), nowNanos);
        reports.put(node, answer.slow());
    }
}
