package io.ringleader.proxy;

import io.ringleader.config.HostPort;
import io.ringleader.config.Listening;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The TCP addresses and the unix sockets at which a proxy listens for clients.
 *
 * @param trustsLocalClients whether clients on loopback and on unix sockets need no login
 */
public record ProxyListening(
        List<HostPort> addresses, List<Listening.LocalSocket> sockets, boolean trustsLocalClients) {
    /** Copies the lists. */
    public ProxyListening {
        addresses = List.copyOf(addresses);
        sockets = List.copyOf(sockets);
    }

    /** Returns the address that the proxy reports to its clients; empty if it has only unix sockets. */
    public Optional<HostPort> first() {
        return addresses.stream().findFirst();
    }

    /** Returns 0 if the proxy has only unix sockets. */
    int port() {
        return first().map(HostPort::port).orElse(0);
    }

    @Override
    public String toString() {
        return Stream.concat(addresses.stream(), sockets.stream())
                .map(Object::toString)
                .collect(Collectors.joining(","));
    }
}
