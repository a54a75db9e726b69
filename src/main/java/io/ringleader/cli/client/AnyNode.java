package io.ringleader.cli.client;

import io.ringleader.loop.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * A connection to any node of a cluster. If a call fails, this class pauses, connects again and repeats the call. So a
 * command continues if a node dies, or if a partition has no leader for a moment. This class is not thread-safe.
 */
public final class AnyNode implements Closeable {
    private static final long PAUSE_MILLIS = 500;

    /** Chooses the node for each new connection. */
    public interface Choice {
        /** @throws IOException if there is no node at the moment */
        NodeTarget next() throws IOException, InterruptedException;
    }

    /** Sends commands and reads their replies. It must be safe to repeat a call. */
    public interface Call<T> {
        T ask(NodeConnection node) throws IOException;
    }

    public interface RetryPolicy {
        /** Whether to try again after this number of failed attempts. The problem names the node. */
        boolean triesAgain(int attempts, String problem);
    }

    private final Choice choice;
    private final Outside outside;
    private final Optional<String> login;
    /** Null if there is no connection. */
    private NodeConnection connection;

    private NodeTarget target;

    public AnyNode(Choice choice, Optional<String> login, Outside outside) {
        this.outside = outside;
        this.choice = choice;
        this.login = login;
    }

    /** @throws IOException with the last problem, if the policy allows no further attempt */
    public <T> T ask(Call<T> call, RetryPolicy retries) throws IOException, InterruptedException {
        for (int attempts = 1; true; attempts++) {
            try {
                if (connection == null) {
                    target = choice.next();
                    connection = new NodeConnection(target, login, NodeConnection.LONG_TIMEOUT_MILLIS);
                }
                return call.ask(connection);
            } catch (IOException e) {
                String problem = (target == null ? "" : target.name() + ": ") + Reason.of(e);
                close();
                if (!retries.triesAgain(attempts, problem)) {
                    throw new IOException(problem, e);
                }
                outside.sleep(PAUSE_MILLIS);
            }
        }
    }

    @Override
    public void close() {
        NodeConnection.closeQuietly(connection);
        connection = null;
        target = null;
    }
}
