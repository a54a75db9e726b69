package io.ringleader.http;

import io.ringleader.loop.Clock;
import io.ringleader.net.tcp.NetStats;
import io.ringleader.proxy.ProxyFacts;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics and the probes of a proxy. Any thread may use it. */
public final class ProxySite {
    /** Like {@link HttpPort.Surroundings}, for a proxy. */
    public record Surroundings(
            Consumer<Consumer<ProxyFacts>> inspect,
            long clientsMax,
            String version,
            String commit,
            Supplier<NetStats> clients,
            Supplier<NetStats> nodes,
            LongSupplier loopDelayNanos) {}

    private final Surroundings surroundings;
    private final SharedFacts<ProxyFacts> proxy;
    private final Metrics metrics;

    ProxySite(Surroundings surroundings, Clock clock) {
        this.surroundings = surroundings;
        proxy = new SharedFacts<>(surroundings.inspect(), clock);
        metrics = new Metrics(surroundings.version(), surroundings.commit(), surroundings.clientsMax());
    }

    HttpRoutes routes() {
        return (path, accept, origin, writer) -> writer.send(reply(path, accept));
    }

    HttpReply reply(String path, String accept) throws InterruptedException {
        return switch (path) {
            case "/livez" -> ofProxy(facts -> HttpReply.text(200, "alive"));
            case "/readyz" -> ofProxy(facts -> Site.unless(facts.trouble(), "ready"));
            case "/metrics" -> ofProxy(facts -> metrics.ofProxy(facts, surroundings, accept));
            default ->
                HttpReply.text(404, "A proxy has only /metrics, /livez and /readyz. Each node has a status page.");
        };
    }

    private HttpReply ofProxy(Function<ProxyFacts, HttpReply> reply) throws InterruptedException {
        return proxy.await(Site.LOOPS_SECONDS * 1_000)
                .map(reply)
                .orElseGet(() -> HttpReply.text(503, "this proxy has done nothing for " + Site.LOOPS_SECONDS + " s"));
    }
}
