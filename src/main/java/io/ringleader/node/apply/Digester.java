package io.ringleader.node.apply;

import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.StateDigest;
import java.util.List;

/** Computes and compares the digests of replicas on other loops. The store loop calls these methods. */
public interface Digester {
    /** Computes the digest of a captured state in the background, and writes the digest into the log. */
    void digest(SnapshotCapture capture);

    /** Gives up the digest of a captured state, because there is no memory for it. */
    void drop(SnapshotCapture capture);

    /** Compares digests that replicas have written into the log of the partition. */
    void onDigests(int partition, List<StateDigest> digests);
}
