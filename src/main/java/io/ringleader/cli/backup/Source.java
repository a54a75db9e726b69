package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.net.SocketTimeoutException;

/** The connection on which a replica sends the items that it has captured for a backup. */
final class Source {
    /** Thrown if the replica cannot send its items any more. */
    static final class LostException extends IOException {
        private static final long serialVersionUID = 1L;

        LostException(String message, IOException cause) {
            super(message, cause);
        }
    }

    /** The line before the items. */
    record Header(long index, long items, long lastCas) {}

    final int partition;
    final NodeTarget node;
    private final NodeConnection connection;
    /** Null until this line is read. */
    private Header header;

    Source(int partition, NodeTarget node, NodeConnection connection) {
        this.partition = partition;
        this.node = node;
        this.connection = connection;
    }

    /** Sends the request. The replica either captures its items now, or waits for the moment of the backup. */
    void open(String request, int timeoutMillis) throws IOException {
        connection.send(request + "\r\n");
        if (connection.isQuiet(timeoutMillis)) {
            throw new SocketTimeoutException();
        }
        String line = connection.line();
        if (!line.equals("WAITING") && !takeHeader(line)) {
            throw new IOException(node.name() + " answers " + line);
        }
    }

    private boolean takeHeader(String line) {
        String[] words = line.split(" ");
        if (words[0].equals("PARTITION")) {
            header = new Header(Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4]));
        }
        return header != null;
    }

    /** Returns whether the replica sends nothing for this long, although it still owes its first line. */
    boolean isQuiet(int millis) {
        try {
            return header == null && connection.isQuiet(millis);
        } catch (IOException _) {
            return false; // awaitHeader reports the lost connection
        }
    }

    /** Waits until the replica has captured its items. */
    Header awaitHeader() throws LostException {
        try {
            if (header == null) {
                String line = connection.line();
                if (!takeHeader(line)) {
                    throw new IOException("it answers " + line);
                }
            }
            return header;
        } catch (IOException e) {
            throw lost(e);
        }
    }

    /**
     * Returns the next items; null at the end.
     *
     * @param onOmitted called if the node has omitted cached items
     */
    byte[] next(Runnable onOmitted) throws LostException {
        try {
            String line = connection.line();
            if (line.equals("OMITTED")) {
                onOmitted.run();
                line = connection.line();
            }
            if (line.equals("END")) {
                return null;
            } else if (line.startsWith("ITEMS ")) {
                return connection.bytes(Integer.parseInt(line.substring("ITEMS ".length())));
            }
            throw new IOException("it answers " + line);
        } catch (IOException e) {
            throw lost(e);
        }
    }

    private LostException lost(IOException e) {
        return new LostException(
                "partition " + partition + " cannot be read from " + node.name() + ": " + Reason.of(e), e);
    }

    void close() {
        NodeConnection.closeQuietly(connection);
    }
}
