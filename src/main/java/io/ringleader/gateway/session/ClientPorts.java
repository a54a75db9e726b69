package io.ringleader.gateway.session;

import io.ringleader.budget.Budget;
import io.ringleader.config.HostPort;
import io.ringleader.config.Listening;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import java.io.IOException;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Opens the ports for clients: TCP and, if configured, a unix socket. */
public final class ClientPorts {
    private ClientPorts() {}

    /** @throws IOException if a port or the socket cannot be opened; the message says which one and why */
    public static void open(
            Listening listening,
            long idleMillis,
            Network network,
            ClientServices services,
            Supplier<ConnectionHandler> sessions)
            throws IOException {
        listen(network, listening.clients(), listening.socket().stream().toList(), sessions);
        supervise(idleMillis, network, services);
    }

    /** @throws IOException if a port or a socket cannot be opened; the message says which one and why */
    public static void listen(
            Network network,
            List<HostPort> addresses,
            List<Listening.LocalSocket> sockets,
            Supplier<ConnectionHandler> handlers)
            throws IOException {
        for (HostPort address : addresses) {
            network.listen(address.toSocketAddress(), handlers);
        }
        for (Listening.LocalSocket socket : sockets) {
            network.listen(socket.path(), permissions(socket.mode()), handlers);
        }
    }

    /** Begins to close the connections that are idle or stalled, or whose commands are too old. */
    public static void supervise(long idleMillis, Network network, ClientServices services) {
        services.stops().start(services.sessions());
        closeStalledWhileShort(services, services.memory().commands);
        closeStalledWhileShort(services, services.memory().answers);
        closeStalledWhileShort(services, services.transactions().open);
        network.inputBudget().ifPresent(budget -> closeStalledWhileShort(services, budget));
        if (idleMillis > 0) {
            new IdleClientCloser(services, idleMillis).start();
        }
    }

    /** While a client waits for this budget, ends the holders that make no progress. */
    public static void closeStalledWhileShort(ClientServices services, Budget budget) {
        budget.whileShort(() -> {
            long nowNanos = services.clock().monotonicNanos();
            List.copyOf(services.sessions()).forEach(session -> session.yieldMemory(nowNanos, budget));
        });
    }

    /** @param mode as in {@code chmod}, for example 0700 */
    static Set<PosixFilePermission> permissions(int mode) {
        PosixFilePermission[] all = PosixFilePermission.values();
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (int i = 0; i < all.length; i++) {
            if ((mode >> (all.length - 1 - i) & 1) != 0) {
                permissions.add(all[i]);
            }
        }
        return permissions;
    }
}
