package io.ringleader.node.cluster;

import io.ringleader.net.peer.ClusterVersion;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the version of the peer protocol that all nodes speak. Only the raft loop uses this class, unless a method says otherwise. */
public final class VersionKeeper {
    private static final Logger log = LoggerFactory.getLogger(VersionKeeper.class);

    private final StoredCluster stored;

    VersionKeeper(StoredCluster stored) throws IOException {
        this.stored = stored;
        if (stored.found.version() < stored.version.get()) {
            // The log may get new kinds of entries at once, so an old release must refuse this directory from now on.
            stored.writeVersion();
            log.info("Releases before {} cannot open this data directory any more", ClusterVersion.OLDEST_RELEASE);
        }
    }

    /** Returns the version of the protocol that all nodes speak. Any thread may call this. */
    public ClusterVersion agreed() {
        return stored.version;
    }

    /** Called when all nodes speak this version of the protocol. Returns whether the version has risen. */
    public boolean raise(int agreed) {
        boolean rises = stored.version.raise(agreed);
        if (rises) {
            log.info("All nodes speak version {} of the peer protocol. Older releases cannot join any more", agreed);
            stored.markChanged();
            stored.writeChanges();
        }
        return rises;
    }
}
