package io.ringleader.proxy;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.ProxyTicket;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.config.Settings;
import io.ringleader.loop.Clock;
import io.ringleader.loop.LoopRef;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.net.peer.Feature;
import io.ringleader.node.link.NodeDescription;
import io.ringleader.node.routing.Readiness;
import io.ringleader.node.routing.Router;
import io.ringleader.node.routing.RouterSettings;
import io.ringleader.node.session.ClientDrain;
import io.ringleader.node.session.ClientEntrance;
import io.ringleader.node.session.ClientServices;
import io.ringleader.node.session.ClientSession;
import io.ringleader.node.session.ClientStats;
import io.ringleader.node.session.ClientTransactions;
import io.ringleader.node.session.NodeCommands;
import io.ringleader.node.session.NodeQueries;
import io.ringleader.node.status.ItemStatistics;
import io.ringleader.node.status.MemcachedNames;
import io.ringleader.node.status.Statistics;
import io.ringleader.node.status.StatsLines;
import io.ringleader.node.transaction.Coordinator;
import io.ringleader.store.command.ByteWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The parts that a proxy shares with a node. They need the id of the proxy, the ring and the limits of a node. */
final class ProxyCore implements NodeQueries {

    private static final int FAILOVER_TIMEOUTS = 3;
    private static final int BATCH_BYTES = 1 << 20;

    final NodeDescription.Sizes sizes;
    final Router router;
    final ClientServices services;

    private final ProxyOptions options;
    private final ProxyEnvironment env;
    private final ClusterView view;
    private final Coordinator coordinator;
    private final Readiness readiness;
    private final int id;
    private final String version;
    private RingRecord ring;

    ProxyCore(
            ProxyOptions options,
            ProxyEnvironment env,
            ClusterView view,
            ProxyTicket ticket,
            NodeDescription.Sizes sizes,
            Router.Sender sender,
            ClientStats stats) {
        this.options = options;
        this.env = env;
        this.view = view;
        this.sizes = sizes;
        id = ticket.id();
        ring = view.ring();
        version = env.process().get().get("version");
        ClusterConfig config = config();
        LoopRef<Router.Sender> links = new LoopRef<>(env.loop());
        links.set(sender);
        // A router counts the values of sets as results, too. Nodes cut a batch whose real results may be too large.
        RouterSettings settings = RouterSettings.of(config)
                .forProxy(Math.max(sizes.resultMaxBytes(), Math.min(sizes.itemMaxBytes(), BATCH_BYTES)));
        router = new Router(id, ticket.incarnation(), ring.ring(), env.loop(), env.clock(), settings, links);
        router.useChannels(() -> true);
        coordinator = Coordinator.of(config, id, env.loop(), env.clock(), env.random(), router);
        readiness = new Readiness(
                router, env.loop(), env.clock(), () -> false, FAILOVER_TIMEOUTS * settings.attemptNanos());
        router.leaders.inform(readiness);
        services = ClientServices.of(
                config,
                env.loop(),
                env.clock(),
                () -> {},
                router,
                ClientTransactions.of(config, router, coordinator, env.loop(), env.clock()),
                view::settings,
                feature -> feature.isIn(Feature.PROXIES.since()),
                stats);
        ClientEntrance.supervise(0, env.clientNetwork(), services);
        readiness.start();
    }

    private ClusterConfig config() {
        Settings settings = Settings.NONE
                .with(Schema.PARTITIONS, (long) ring.partitions())
                .with(Schema.COMMAND, (long) sizes.commandTimeoutMillis())
                .with(Schema.ELECTION_MAX, (long) sizes.electionMaxMillis());
        return new ClusterConfig(
                options.passwords().isEmpty() ? settings : settings.with(Schema.AUTH_FILE, "--auth-file"),
                options.passwords(),
                options.limits(sizes.itemMaxBytes()).with(Limits.Size.BATCH, sizes.batchMaxBytes()),
                List.of(),
                List.of());
    }

    ClientSession newSession() {
        return new ClientSession(services, this, Optional.empty());
    }

    /** Called when a node has described itself. */
    void follow(List<DialledLink> links) {
        if (!view.ring().equals(ring)) {
            ring = view.ring();
            router.routes.adopt(ring.ring());
        }
        router.routes.searchAlsoAt(
                links.stream().flatMap(link -> link.node().outsiders().stream()).toList());
    }

    /** Gives the commands that have arrived their whole timeout, and a little more time for their replies. */
    void leave(Runnable done) {
        readiness.stop();
        long deadlineNanos =
                env.clock().monotonicNanos() + sizes.commandTimeoutMillis() * Clock.NANOS_PER_MILLI * 3 / 2;
        new ClientDrain(services, env.clientNetwork(), coordinator::isIdle, deadlineNanos, done).begin();
    }

    String unfinished() {
        long bytes = services.memory().commands.usedBytes()
                + services.memory().answers.usedBytes();
        return router.unfinished() + coordinator.unfinished() + (bytes == 0 ? "" : " budgets: " + bytes + " bytes;");
    }

    // ---- the commands that a proxy answers itself

    @Override
    public Optional<String> trouble() {
        return readiness
                .trouble()
                .map(text -> text.replace("this node", "this proxy").replace("other nodes", "nodes"));
    }

    @Override
    public String version() {
        return view.rules().hasPlainVersion() ? version.replaceFirst("-.*", "") : version;
    }

    /** Names only this proxy, so that a client with auto discovery stays here. */
    @Override
    public String nodes() {
        String host = options.listen()
                .first()
                .filter(address -> !address.isWildcard())
                .map(HostPort::host)
                .orElseGet(() -> env.process().get().getOrDefault("host", "localhost"));
        return "1\n" + host + "|" + host + "|" + options.listen().port() + "\n";
    }

    @Override
    public void stats(String argument, StatsWriter writer, Consumer<byte[]> reply) {
        ByteWriter out = new ByteWriter();
        switch (argument) {
            case "" -> reply.accept(MemcachedNames.GENERAL.reply(general(), writer));
            case "settings" -> reply.accept(MemcachedNames.SETTINGS.reply(settings(), writer));
            // A proxy has no items, but shows class 1. So a client that lists the keys of each class gets the refusal,
            // and does not take the cluster for empty.
            case "items" ->
                reply.accept(MemcachedNames.ITEMS.reply(
                        Map.of("outofmemory", services.stats().refusedWithoutMemory()), writer));
            case "slabs" -> reply.accept(ItemStatistics.slabs(0, 0, services.stats(), writer));
            case "sizes" -> reply.accept(new StatsLines(writer).end());
            case "reset" -> {
                services.stats().reset();
                writer.reset(out);
                reply.accept(out.toByteArray());
            }
            default -> {
                if (Statistics.ARGUMENTS.contains(argument)) {
                    writer.failure(NodeCommands.ONLY_AT_NODES, out);
                } else {
                    writer.unknown(out);
                }
                reply.accept(out.toByteArray());
            }
        }
    }

    private Map<String, Object> general() {
        Map<String, Object> values = new LinkedHashMap<>(env.process().get());
        services.stats().report(values::put);
        values.computeIfPresent(
                "rejected_connections",
                (name, byNetwork) -> Long.parseLong(byNetwork.toString())
                        + services.admission().refusals());
        values.put("store_no_memory", services.stats().refusedWithoutMemory());
        values.put("version", version());
        values.put("max_connections", options.maxConnections());
        values.put("accepting_conns", trouble().isEmpty() ? 1 : 0);
        values.put("proxy_id", id);
        values.put("ring_version", ring.version());
        values.put(
                "nodes_reached",
                ring.nodeIds().stream().filter(readiness::reaches).count());
        values.put(
                "servers",
                view.withNewestRing().addresses().values().stream()
                        .map(HostPort::toString)
                        .collect(Collectors.joining(",")));
        if (view.rules().hasPlainVersion()) {
            values.keySet().removeAll(List.of("commit", "host"));
        }
        return values;
    }

    private Map<String, Object> settings() {
        String hasLogins = services.credentials().isPresent() ? "yes" : "no";
        return Map.of(
                "maxconns",
                options.maxConnections(),
                "tcpport",
                options.listen().port(),
                "item_size_max",
                sizes.itemMaxBytes(),
                "auth_enabled_sasl",
                hasLogins,
                "auth_enabled_ascii",
                hasLogins,
                "flush_enabled",
                view.rules().refusesFlushAll() ? "no" : "yes");
    }
}
