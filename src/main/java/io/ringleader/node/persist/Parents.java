package io.ringleader.node.persist;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ringleader.budget.ItemHeap;
import io.ringleader.mark.Marks;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.NodeLoader.Seen;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.CorruptSnapshotException;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotReader;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.Stub;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Creates the children that {@link Stub}s stand for. Right after a switch, their parents are still in memory. Otherwise this class
 * loads the parents from the directory {@code before-ring-N}. A stub without its parent counts as a damaged snapshot. This class is
 * not thread-safe.
 */
public final class Parents {
    private final Disk disk;
    private final List<PartitionStore> inMemory;
    /** By the name of an old directory. */
    private final Map<String, Seen> opened = new HashMap<>();

    /**
     * @param disk the data directory
     * @param inMemory the stores that this process had before the switch
     */
    public Parents(Disk disk, List<PartitionStore> inMemory) {
        this.disk = disk;
        this.inMemory = new ArrayList<>(inMemory);
    }

    /** Returns the stubs from which some of these replicas start, grouped by their parents. */
    public static Collection<List<Stub>> stubsOf(Map<Integer, PersistentState> groups, SnapshotFiles files)
            throws IOException {
        List<Stub> stubs = new ArrayList<>();
        for (Map.Entry<Integer, PersistentState> each : groups.entrySet()) {
            SnapshotKeeper.stubAt(files, each.getKey(), each.getValue().snapshot())
                    .ifPresent(stubs::add);
        }
        return stubs.stream()
                .collect(groupingBy(Stub::parent, TreeMap::new, toList()))
                .values();
    }

    /** Like {@link NodeLoader#inspect(Disk, boolean)}, but also loads the parent of each stub, to find out whether it is damaged. */
    public static Seen inspect(Disk disk, boolean upToDamage) throws IOException {
        Seen seen = NodeLoader.inspect(disk, upToDamage);
        Parents parents = new Parents(disk, List.of());
        for (List<Stub> siblings : stubsOf(seen.groups(), seen.snapshots())) {
            try {
                parents.load(siblings, ItemHeap.unlimited().beginToLoad());
            } catch (CorruptSnapshotException damage) {
                siblings.forEach(stub -> seen.onDamaged(stub.partition(), damage));
            }
        }
        return seen;
    }

    /**
     * Withdraws a cut that has a stub. Call this before the node gives up files, because they may be the parents. A cut with
     * only whole snapshots needs no other file, so it stays.
     */
    public static void withdrawStubs(Disk disk) throws IOException {
        NextFiles next = new NextFiles(disk);
        for (int partition : next.readyPartitions()) {
            if (isStub(next, partition)) {
                next.withdraw();
                return;
            }
        }
    }

    private static boolean isStub(NextFiles next, int partition) {
        try (SnapshotReader reader = next.open(partition)) {
            return Stub.read(reader::read).isPresent();
        } catch (IOException | MalformedBytesException unusable) {
            return false; // the other snapshots decide
        }
    }

    /** Returns a child that has all its items. */
    public PartitionStore child(Stub stub) throws IOException {
        return children(List.of(stub), ItemHeap.unlimited().beginToLoad()).get(0);
    }

    /**
     * Returns the children of one parent. If the parent is in memory, they take their items later.
     *
     * @param loading counts the heap of a parent from the files, and then that of its children
     * @throws CorruptSnapshotException if the files of the parent are damaged or missing
     */
    public List<PartitionStore> children(List<Stub> siblings, ItemHeap.Loading loading) throws IOException {
        // A node that has restarted since the cut may not have applied its log yet.
        Optional<PartitionStore> kept =
                inMemory.stream().filter(store -> isParent(store, siblings)).findFirst();
        inMemory.removeIf(store -> store.partition() == siblings.get(0).parent());
        PartitionStore parent = kept.isPresent() ? kept.get() : load(siblings, loading);
        List<PartitionStore> children =
                siblings.stream().map(stub -> stub.childOf(parent)).toList();
        if (kept.isEmpty()) {
            // Other children may have their own snapshots, and the heap has no room for their items twice.
            children.forEach(child -> child.inheritSome(Long.MAX_VALUE));
        }
        count(children, loading);
        return children;
    }

    private static boolean isParent(PartitionStore store, List<Stub> siblings) {
        return siblings.stream().allMatch(stub -> stub.isOf(store));
    }

    private static void count(List<PartitionStore> stores, ItemHeap.Loading loading) {
        loading.onLoaded(
                stores.stream().mapToLong(each -> each.memory().itemHeapBytes()).sum(),
                stores.stream().mapToLong(PartitionStore::usedBytes).sum());
    }

    private PartitionStore load(List<Stub> siblings, ItemHeap.Loading loading) throws IOException {
        Marks.reached("a parent is loaded from the files before a repartition");
        Stub stub = siblings.get(0);
        String directory = NextFiles.oldDirectory(stub.ringVersion());
        try {
            PartitionStore parent = load(directory, stub.parent(), loading);
            if (!isParent(parent, siblings)) {
                throw new DataDirectoryException("The files have another state of this partition.");
            }
            return parent;
        } catch (DamagedFileException | DataDirectoryException e) {
            throw new CorruptSnapshotException(
                    disk.describe(directory),
                    0,
                    "Partition " + stub.partition()
                            + " has no snapshot of its own yet, so it needs the last state of the old partition "
                            + stub.parent() + " from this directory. " + e.getMessage());
        }
    }

    private PartitionStore load(String directory, int partition, ItemHeap.Loading loading) throws IOException {
        if (!opened.containsKey(directory)) {
            opened.put(directory, NodeLoader.inspect(new ReadOnlyDisk(disk, directory)));
        }
        Seen seen = opened.get(directory);
        if (seen.lostEnd().isPresent() || seen.damaged().containsKey(partition)) {
            throw seen.lostEnd().orElse(seen.damaged().get(partition));
        } else if (!seen.groups().containsKey(partition)) {
            throw new DataDirectoryException("The files have no replica of this partition.");
        }
        int partitions = seen.cluster().partitions();
        SnapshotPoint point = seen.groups().get(partition).snapshot();
        PartitionStore store = point.equals(SnapshotPoint.NONE)
                ? new PartitionStore(partition, partitions)
                : SnapshotKeeper.load(seen.snapshots(), partition, partitions, point, loading);
        ByteWriter results = new ByteWriter();
        new StoppedLog(seen, disk.describe(directory)).replay(partition, Long.MAX_VALUE, entry -> {
            results.clear();
            int length = entry.type() == EntryType.COMMANDS ? entry.length() : 0;
            store.apply(entry.index(), entry.bytes(), entry.offset(), length, results);
            count(List.of(store), loading);
        });
        return store;
    }
}
