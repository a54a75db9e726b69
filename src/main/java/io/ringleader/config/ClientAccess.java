package io.ringleader.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules for clients: logins, permissions and idle connections.
 *
 * @param authFile absolute path of the file of users; empty if clients need not log in
 * @param passwords the password of each user; empty without an {@code authFile}
 * @param allowShutdownCommand whether a client may stop a node
 * @param idleMillis how long a client may send nothing before the node disconnects it; 0 if it may stay idle forever
 * @param refusedSetRemoves whether a refused set removes the old value, as in memcached
 * @param refuseFlushAll whether {@code flush_all} is refused
 * @param plainVersion whether {@code version} and {@code stats} show only a release of memcached, and no commit
 */
public record ClientAccess(
        Optional<Path> authFile,
        Map<String, String> passwords,
        boolean allowShutdownCommand,
        long idleMillis,
        boolean refusedSetRemoves,
        boolean refuseFlushAll,
        boolean plainVersion) {
    /** Copies the map. */
    public ClientAccess {
        passwords = Collections.unmodifiableMap(new TreeMap<>(passwords));
    }

    /** The same with the usual answer to {@code version}. */
    public ClientAccess(
            Optional<Path> authFile,
            Map<String, String> passwords,
            boolean allowShutdownCommand,
            long idleMillis,
            boolean refusedSetRemoves,
            boolean refuseFlushAll) {
        this(authFile, passwords, allowShutdownCommand, idleMillis, refusedSetRemoves, refuseFlushAll, false);
    }

    /** Leaves out the names and the passwords of the users, because this text may be logged. */
    @Override
    public String toString() {
        return "ClientAccess[authFile=" + authFile + ", users=" + passwords.size() + ", allowShutdownCommand="
                + allowShutdownCommand + ", idleMillis=" + idleMillis + ", refusedSetRemoves="
                + refusedSetRemoves + ", refuseFlushAll=" + refuseFlushAll + ", plainVersion=" + plainVersion + "]";
    }
}
