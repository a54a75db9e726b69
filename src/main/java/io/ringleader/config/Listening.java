package io.ringleader.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The addresses at which the process of a node listens. If the process runs in a container or behind address
 * translation, clients and other nodes connect to other addresses than these.
 *
 * @param clients empty if clients use only the unix socket
 * @param socket unix socket for clients on this machine; empty if there is none
 */
public record Listening(List<HostPort> clients, HostPort peer, Optional<LocalSocket> socket) {
    /** Copies the list. */
    public Listening {
        clients = List.copyOf(clients);
    }

    public Listening(HostPort client, HostPort peer, Optional<LocalSocket> socket) {
        this(List.of(client), peer, socket);
    }

    /** Returns the TCP addresses for clients, with commas between them. */
    public String clientsText() {
        return clients.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Returns whether clients can use only a unix socket, and its mode keeps some users out. */
    boolean isPrivate() {
        return clients.isEmpty() && socket.filter(LocalSocket::isPrivate).isPresent();
    }

    /**
     * A unix socket.
     *
     * @param path absolute
     * @param mode permissions of its file, 9 bits. Users who may write to the file may connect
     */
    public record LocalSocket(Path path, int mode) {
        /**
         * The longest path of a socket. It is 4 bytes shorter than the system allows, because a node first binds the
         * socket under a name that is 4 bytes longer.
         */
        static final int PATH_MAX_BYTES = 102;

        /** Only for the owner, as in memcached. */
        static final int DEFAULT_MODE = 0700;

        private static final int OTHERS_MAY_WRITE = 0002;

        private boolean isPrivate() {
            return (mode & OTHERS_MAY_WRITE) == 0;
        }

        /** The mode in octal digits. */
        public String modeText() {
            return Integer.toOctalString(mode);
        }

        @Override
        public String toString() {
            return "unix:" + path;
        }
    }
}
