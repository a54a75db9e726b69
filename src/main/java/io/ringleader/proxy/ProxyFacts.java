package io.ringleader.proxy;

import io.ringleader.gateway.DurationHistogram;
import io.ringleader.gateway.session.ClientStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a proxy, for its metrics and probes.
 *
 * @param trouble why the proxy cannot serve now; empty if it is ready
 * @param id 0 until the proxy has borrowed an id
 * @param nodes for each member of the ring, whether the proxy reaches it directly
 * @param refusedLinks how many addresses have answered the latest attempt with a refusal that needs an operator
 * @param counters the counters of clients, by their names in {@code stats}
 */
public record ProxyFacts(
        Optional<String> trouble,
        int id,
        long incarnation,
        Map<Integer, Boolean> nodes,
        int refusedLinks,
        List<ClientStats.Commands> commands,
        Map<String, Long> counters,
        DurationHistogram.Histogram reads,
        DurationHistogram.Histogram writes) {}
