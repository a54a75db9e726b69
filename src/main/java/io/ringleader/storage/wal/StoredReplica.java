package io.ringleader.storage.wal;

import io.ringleader.raft.SnapshotPoint;

/**
 * Where the state of a replica is on disk, see {@link WriteAheadLog#locateReplica}.
 *
 * @param snapshot {@link SnapshotPoint#NONE} if the replica has no snapshot
 * @param entries the entries after the snapshot
 * @param last the last of these entries, or the snapshot if there are none
 */
public record StoredReplica(int group, SnapshotPoint snapshot, EntryReader entries, SnapshotPoint last) {}
