package io.ringleader.proxy;

import io.ringleader.config.HostPort;
import io.ringleader.loop.Clock;
import io.ringleader.net.LogLimiter;
import io.ringleader.node.Servers;
import io.ringleader.node.link.NodeDescription;
import io.ringleader.store.command.ByteWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one link to each node. Dials the addresses in {@code --servers}, and the addresses that the nodes name. */
final class Dialler {
    private static final Logger log = LoggerFactory.getLogger(Dialler.class);
    private static final long REDIAL_NANOS = 200 * Clock.NANOS_PER_MILLI;
    private static final long LOG_NANOS = 60_000 * Clock.NANOS_PER_MILLI;

    /** The last attempt at one address. */
    private static final class Attempt {
        DialledLink link;
        long closedNanos;
        String failure = "no answer yet";

        /** The node that has last answered here. */
        int node = Servers.NO_NODE;
    }

    private final ProxyOptions options;
    private final ProxyEnvironment env;
    private final DialledLink.Listener listener;
    private final ByteWriter scratch = ByteWriter.keeping(1 << 20);
    private final LogLimiter logLimiter = new LogLimiter(LOG_NANOS);
    private final Map<HostPort, Attempt> attempts = new LinkedHashMap<>();
    private final Map<Integer, DialledLink> byNode = new TreeMap<>();

    Dialler(ProxyOptions options, ProxyEnvironment env, DialledLink.Listener listener) {
        this.options = options;
        this.env = env;
        this.listener = listener;
    }

    /** Returns null if the node has no link. */
    DialledLink to(int node) {
        return byNode.get(node);
    }

    List<DialledLink> links() {
        return List.copyOf(byNode.values());
    }

    /** Returns whether some address has neither described its node nor failed. */
    boolean awaitsAnswers() {
        return attempts.values().stream().anyMatch(each -> !each.link.isClosed() && each.link.node() == null);
    }

    /** Says why the addresses in {@code --servers} have no link. */
    String failures() {
        return options.servers().stream()
                .filter(attempts::containsKey)
                .map(address -> address + ": " + attempts.get(address).failure)
                .collect(Collectors.joining("; "));
    }

    void tick() {
        attempts.values().stream().map(each -> each.link).toList().forEach(DialledLink::tick);
    }

    /**
     * Dials all addresses at which a member without a link may be.
     *
     * @param newest a description with the newest ring; empty before the first answer
     */
    void dialMissing(Optional<NodeDescription> newest, Optional<String> login) {
        Set<HostPort> wanted = new LinkedHashSet<>();
        List<Integer> missing = newest.stream()
                .flatMap(node -> node.ring().nodeIds().stream())
                .filter(id -> !byNode.containsKey(id))
                .toList();
        if (newest.isEmpty() || !missing.isEmpty()) {
            options.servers().stream()
                    .filter(address ->
                            !attempts.containsKey(address) || !byNode.containsKey(attempts.get(address).node))
                    .forEach(wanted::add);
            Stream.concat(newest.stream(), links().stream().map(DialledLink::node))
                    .flatMap(node -> missing.stream().map(node.addresses()::get))
                    .filter(address -> address != null && !options.onlyServers())
                    .forEach(wanted::add);
        }
        attempts.entrySet()
                .removeIf(each -> each.getValue().link.isClosed()
                        && !wanted.contains(each.getKey())
                        && !options.servers().contains(each.getKey()));
        wanted.forEach(address -> dial(address, login));
    }

    private void dial(HostPort address, Optional<String> login) {
        Attempt last = attempts.computeIfAbsent(address, any -> new Attempt());
        if (last.link == null
                || (last.link.isClosed() && env.clock().monotonicNanos() - last.closedNanos >= REDIAL_NANOS)) {
            last.link = new DialledLink(
                    address, listener, login, scratch, options.largestLimits().frameMaxBytes());
            env.nodeNetwork().connect(address.toDial(), last.link);
        }
    }

    /** Makes this the link of its node, and returns true. Closes it instead if the node has a link through another address. */
    boolean adopt(DialledLink link) {
        int node = link.node().id();
        attempts.get(link.address).node = node;
        if (byNode.putIfAbsent(node, link) != null) {
            link.close("node " + node + " has another link");
            return false;
        }
        log.info("Connected to node {} at {}", node, link.address);
        return true;
    }

    /** Forgets a closed link. Returns whether it was the link of a node. */
    boolean remove(DialledLink link, String reason) {
        Attempt attempt = attempts.get(link.address);
        attempt.closedNanos = env.clock().monotonicNanos();
        attempt.failure = reason;
        boolean wasAdopted = link.node() != null && byNode.remove(link.node().id(), link);
        String kind = link.address + reason.replaceAll("\\d+", "");
        if (wasAdopted || (!byNode.containsKey(attempt.node) && logLimiter.tryAcquire(kind, attempt.closedNanos))) {
            log.warn("No link to {}: {}", link.address, reason);
        }
        return wasAdopted;
    }
}
