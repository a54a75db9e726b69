package io.ringleader.net.tcp;

import io.ringleader.loop.Loop;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Looks up host names for one loop. Each address in flight has a thread of its own, because a look-up may block. Suppose
 * the name server does not answer for a machine that is gone: the node must still reach the other machines.
 */
final class HostNames {
    private final Loop loop;
    private final Function<InetSocketAddress, List<InetSocketAddress>> blockingLookUp;

    /** The callers that wait for each address in flight. */
    private final Map<InetSocketAddress, List<Consumer<List<InetSocketAddress>>>> waiting = new HashMap<>();

    HostNames(Loop loop) {
        this(loop, HostNames::allAddresses);
    }

    /** @param blockingLookUp returns all addresses of a name, or only the unresolved address if the name is unknown */
    HostNames(Loop loop, Function<InetSocketAddress, List<InetSocketAddress>> blockingLookUp) {
        this.loop = loop;
        this.blockingLookUp = blockingLookUp;
    }

    private static List<InetSocketAddress> allAddresses(InetSocketAddress name) {
        try {
            return Stream.of(InetAddress.getAllByName(name.getHostString()))
                    .map(host -> new InetSocketAddress(host, name.getPort()))
                    .toList();
        } catch (UnknownHostException _) {
            return List.of(name);
        }
    }

    /** Passes the first address to {@code then} in a later task of the loop. It is unresolved if the name is unknown. */
    void resolve(InetSocketAddress address, Consumer<InetSocketAddress> then) {
        resolveAll(address, all -> then.accept(all.get(0)));
    }

    /**
     * Like {@link #resolve}, but consecutive turns get all addresses of the name, IPv4 first. The addresses are sorted, because
     * a name server that rotates its answers could otherwise give each turn the same dead address.
     */
    void resolveInTurn(InetSocketAddress address, int turn, Consumer<InetSocketAddress> then) {
        Comparator<InetSocketAddress> order = Comparator.comparing(
                        (InetSocketAddress each) -> each.getAddress() instanceof Inet6Address)
                .thenComparing(InetSocketAddress::toString);
        resolveAll(
                address, all -> then.accept(all.stream().sorted(order).toList().get(Math.floorMod(turn, all.size()))));
    }

    private void resolveAll(InetSocketAddress address, Consumer<List<InetSocketAddress>> then) {
        List<Consumer<List<InetSocketAddress>>> callers = waiting.computeIfAbsent(address, _ -> new ArrayList<>());
        callers.add(then);
        if (callers.size() == 1) {
            Thread.ofPlatform()
                    .daemon()
                    .name("resolver of " + address.getHostString())
                    .start(() -> lookUp(address));
        }
    }

    private void lookUp(InetSocketAddress address) {
        Runnable answer;
        try {
            List<InetSocketAddress> resolved = blockingLookUp.apply(address);
            answer = () -> waiting.remove(address).forEach(caller -> caller.accept(resolved));
        } catch (RuntimeException | Error e) {
            answer = () -> {
                throw e; // ends the loop, because its callers would otherwise wait for ever
            };
        }
        loop.execute(answer);
    }
}
