package io.ringleader.cli.importer;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The running memcached from which an import copies items. Any thread may use this object.
 *
 * @param version the release of memcached, such as 1.6.18
 * @param startedSeconds when memcached started, by its own clock
 * @param behindMillis how far the clock of memcached is behind the clock of this machine
 * @param speaksBinary whether memcached accepts the binary protocol
 */
record Memcached(NodeTarget target, String version, long startedSeconds, long behindMillis, boolean speaksBinary) {
    /** Asks the server what it is, and refuses a server that has no items of its own to copy. */
    static Memcached at(NodeTarget target) throws IOException {
        try (NodeConnection connection = open(target)) {
            String version = connection.ask("version");
            if (!version.startsWith("VERSION ")) {
                throw new IOException(
                        "it is no memcached that answers without a login: it answers \"" + version + "\" to version");
            }
            Map<String, String> settings = connection.stats("stats settings");
            // Suppose the operator gives the address of a node instead of memcached. Then the cluster already has all
            // items of this node, and the import would seem to be complete.
            if (settings.containsKey("cluster_name")) {
                throw new CommandFailedException(target.name() + " is a node of the cluster "
                        + settings.get("cluster_name") + ", and not a memcached. Give the address of the memcached.");
            }
            if ("yes".equals(settings.get("proxy_enabled"))) {
                throw new CommandFailedException(target.name() + " is a memcached in proxy mode, which cannot list the"
                        + " keys of the servers behind it. Import from each of these servers.");
            }
            Map<String, String> stats = connection.stats("stats");
            return new Memcached(
                    target,
                    version.substring("VERSION ".length()),
                    startedSeconds(stats),
                    System.currentTimeMillis() - number(stats, "time") * 1_000,
                    !"ascii".equals(settings.get("binding_protocol")));
        } catch (IOException e) {
            throw new IOException(target.name() + ": " + Reason.of(e), e);
        }
    }

    private static NodeConnection open(NodeTarget target) throws IOException {
        return new NodeConnection(target, Optional.empty(), NodeConnection.LONG_TIMEOUT_MILLIS);
    }

    private static long startedSeconds(Map<String, String> stats) throws IOException {
        return number(stats, "time") - number(stats, "uptime");
    }

    static long number(Map<String, String> stats, String name) throws IOException {
        try {
            return Long.parseLong(stats.get(name));
        } catch (NumberFormatException e) {
            throw new IOException("its statistics have no number \"" + name + "\"", e);
        }
    }

    /** Whether memcached has this release or a later release. An unknown release counts as the newest. */
    boolean isSince(int... release) {
        if (!version.matches("\\d{1,4}\\.\\d{1,4}\\.\\d{1,4}(\\D.*)?")) {
            return true;
        }
        int[] own = Arrays.stream(version.split("\\D"))
                .limit(3)
                .mapToInt(Integer::parseInt)
                .toArray();
        return Arrays.compare(own, release) >= 0;
    }

    /**
     * Opens a connection for text commands.
     *
     * @throws IOException if memcached fails, or has restarted since {@link #at}. Otherwise the import would
     *     believe that clients have deleted all remaining items
     */
    NodeConnection connect() throws IOException {
        NodeConnection connection = open(target);
        try {
            if (startedSeconds(connection.stats("stats")) != startedSeconds) {
                throw new IOException("it was restarted during the import");
            }
            return connection;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    /** Opens a connection for the binary protocol. memcached chooses the protocol by the first request. */
    NodeConnection connectBinary() throws IOException {
        return open(target);
    }

    /** Adds the address of memcached to the reason of a failure. */
    IOException failure(Exception cause) {
        return new IOException(target.name() + ": " + Reason.of(cause), cause);
    }
}
