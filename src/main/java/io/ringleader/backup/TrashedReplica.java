package io.ringleader.backup;

import io.ringleader.node.persist.Parents;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.DataDirectory;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.snapshot.SnapshotReader;
import io.ringleader.storage.trash.TrashFile;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.StoreSnapshot;
import io.ringleader.store.Stub;
import io.ringleader.store.command.MalformedBytesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Reads a replica in the trash of a node. The files never change, so the node may be running.
 *
 * @param prefix the path of the trash on the disk, with a slash at its end; empty for the top of the disk
 * @param data the data directory, in which a {@link Stub} finds its parent
 */
public record TrashedReplica(Disk disk, String prefix, TrashFile file, Disk data) {
    /** Returns the replicas in the trash of the data directory at this path, the newest first. */
    static List<TrashedReplica> ofNode(Path path, Disk disk) throws IOException {
        return allIn(disk, DataDirectory.TRASH, withParents(path, disk));
    }

    /** Like {@link #ofNode}, for a trash that an operator has named. */
    public static List<TrashedReplica> allIn(Path trash) throws IOException {
        Path data = trash.resolve("..");
        return allIn(new FileDisk(trash), "", withParents(data, new FileDisk(data)));
    }

    /** The next repartition moves a trash into {@code before-ring-3}, but {@code before-ring-2} stays beside that directory. */
    private static Disk withParents(Path data, Disk disk) {
        Path name = data.toAbsolutePath().normalize().getFileName();
        return NextFiles.isOldDirectory(String.valueOf(name)) ? new FileDisk(data.resolve("..")) : disk;
    }

    private static List<TrashedReplica> allIn(Disk disk, String directory, Disk data) throws IOException {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        List<TrashedReplica> all = new ArrayList<>();
        for (String name : disk.list(directory)) {
            TrashFile.named(name).ifPresent(file -> all.add(new TrashedReplica(disk, prefix, file, data)));
        }
        Collections.reverse(all);
        return all;
    }

    public TrashFile.Owner owner() throws IOException {
        return file.head(disk, prefix).owner();
    }

    public StoppedNode.End end() {
        return new StoppedNode.End(file.last().term(), file.last().index());
    }

    /** Returns whether the replica was removed or replaced. Then its node lacks the entries that came next. */
    public boolean wasGivenUp() {
        return file.cause() != TrashFile.Cause.FLUSHED;
    }

    /** Returns the committed entries at which a {@code flush_all} took effect. */
    public List<StoppedNode.End> flushes() throws IOException {
        long commitIndex = file.head(disk, prefix).commitIndex();
        return replay(StateReplay.TO_THE_END).flushes.stream()
                .filter(flush -> flush.index() <= commitIndex)
                .toList();
    }

    /** Throws if the snapshot is a stub whose parent cannot be loaded. */
    public void requireParent() throws IOException {
        TrashFile.Head head = file.head(disk, prefix);
        if (head.snapshot().equals(NextFiles.FIRST)) {
            snapshot(head);
        }
    }

    /** Returns the state after all entries. */
    public PartitionStore load() throws IOException {
        return replay(StateReplay.TO_THE_END).store;
    }

    /** Returns the state just before one of the {@link #flushes}. */
    public PartitionStore loadBeforeFlush(long index) throws IOException {
        return replay(index).store;
    }

    private StateReplay replay(long flushIndex) throws IOException {
        StateReplay replay = new StateReplay(snapshot(file.head(disk, prefix)), flushIndex);
        file.readEntries(disk, prefix, replay::apply);
        return replay;
    }

    private PartitionStore snapshot(TrashFile.Head head) throws IOException {
        int partitions = head.owner().partitions();
        if (head.snapshot().equals(SnapshotPoint.NONE)) {
            return new PartitionStore(file.partition(), partitions);
        }
        try (SnapshotReader beginning = file.openSnapshot(disk, prefix, head);
                SnapshotReader reader = file.openSnapshot(disk, prefix, head)) {
            Optional<Stub> stub = Stub.read(beginning::read);
            return stub.isPresent()
                    ? new Parents(data, List.of()).child(stub.get())
                    : StoreSnapshot.restore(file.partition(), partitions, reader::read);
        } catch (MalformedBytesException e) {
            throw new IOException("The snapshot of " + this + " cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return disk.describe(prefix + file.logName());
    }
}
