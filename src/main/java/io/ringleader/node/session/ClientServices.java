package io.ringleader.node.session;

import io.ringleader.config.ClientAccess;
import io.ringleader.config.ClusterConfig;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.Credentials;
import io.ringleader.node.Environment;
import io.ringleader.node.routing.Router;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The objects that all client sessions of a node share, in addition to the {@link Router}.
 *
 * @param sessions all open sessions, oldest first; each session adds and removes itself
 * @param admission decides which sessions are served
 * @param resultRoom limits the results that wait in all sessions together
 * @param stops detects that the process was stopped for a while, and then closes all connections
 * @param lastSession an array whose only element is the number of the newest session
 * @param credentials the accounts of clients; empty if clients need no login
 * @param shutdown ends the process; empty if clients are not allowed to do that
 */
public record ClientServices(
        Loop loop,
        Clock clock,
        Set<ClientSession> sessions,
        Admission admission,
        ResultRoom resultRoom,
        StopDetector stops,
        int[] lastSession,
        KeyDumps dumps,
        Watchers watchers,
        Optional<Credentials> credentials,
        Optional<Runnable> shutdown) {

    public ClientServices(
            Loop loop,
            Clock clock,
            Admission admission,
            ResultRoom resultRoom,
            StopDetector stops,
            KeyDumps dumps,
            Watchers watchers,
            Optional<Credentials> credentials,
            Optional<Runnable> shutdown) {
        this(
                loop,
                clock,
                new LinkedHashSet<>(),
                admission,
                resultRoom,
                stops,
                new int[1],
                dumps,
                watchers,
                credentials,
                shutdown);
    }

    public static ClientServices of(ClusterConfig config, Environment env, KeyDumps dumps, Watchers watchers) {
        ClientAccess access = config.clientAccess();
        return new ClientServices(
                env.clientLoop(),
                env.clock(),
                new Admission(config.limits().maxConnections()),
                new ResultRoom(config.limits().clientQueueMaxBytes()),
                new StopDetector(
                        env.clientLoop(),
                        env.clock(),
                        config.timeouts().commandTimeoutMillis() * Clock.NANOS_PER_MILLI),
                dumps,
                watchers,
                access.authFile().map(file -> new Credentials(access.passwords())),
                access.allowShutdownCommand() ? Optional.of(env.shutdown()) : Optional.empty());
    }

    /** Returns a number that no other session of this process has. */
    int nextSession() {
        return ++lastSession[0];
    }
}
