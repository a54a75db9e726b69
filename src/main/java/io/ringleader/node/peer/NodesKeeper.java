package io.ringleader.node.peer;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.mark.Marks;
import io.ringleader.node.Environment;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.node.persist.NodesFile;
import io.ringleader.storage.disk.DiskWork;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps the {@link NodesFile} up to date. Only the raft loop uses this class, except where a method says otherwise. */
final class NodesKeeper {
    /** If the memory of a node changes by more than 1 / MEMORY_SHARE, this node writes it to the file again. */
    private static final int MEMORY_SHARE = 8;
    /** The log ends change with each write, so they alone cause a new file only this often. */
    private final int ticksPerSave = Marks.size("seconds between files with marks", 1, 10);

    private final Environment env;
    private final OwnCluster ownCluster;
    private final PeerDirectory directory;
    private final SettingsAgreement settings;
    /** By node: how much memory it has for items, according to the file. */
    final Map<Integer, Long> memory;
    /** Whether the next tick must write the file. */
    private boolean isNews = true;
    /** The newest content for the file; null until this process first writes the file. */
    private volatile NodesFile newest;
    /** Whether the snapshot loop is going to write {@link #newest}. */
    private final AtomicBoolean isSaving = new AtomicBoolean();

    private long ticks;

    NodesKeeper(
            Environment env,
            OwnCluster ownCluster,
            PeerDirectory directory,
            SettingsAgreement settings,
            NodesFile kept) {
        this.env = env;
        this.ownCluster = ownCluster;
        this.directory = directory;
        this.settings = settings;
        memory = new TreeMap<>(kept.memory());
    }

    void saveSoon() {
        isNews = true;
    }

    /**
     * Remembers how much memory the other nodes have. Suppose node 3 has less memory than the others and is down while
     * they restart: partitions must not grow so much that node 3 has no room for them when it returns.
     */
    void onMemory(Map<Integer, Long> ofOthers) {
        ofOthers.forEach((node, bytes) -> {
            long known = memory.getOrDefault(node, 0L);
            if (Math.abs(bytes - known) > known / MEMORY_SHARE) {
                memory.put(node, bytes);
                isNews = true;
            }
        });
    }

    /** Called once a second. */
    void tick() {
        if (++ticks % ticksPerSave == 0 || isNews) {
            save();
        }
    }

    /**
     * Writes the file, but only if its content has changed. Suppose the configuration file and the ring name different
     * addresses of a node that has never been connected: the directory then reports news every second.
     */
    void save() {
        isNews = false;
        NodesFile next = new NodesFile(
                directory.addressesToKeep(),
                new TreeMap<>(memory),
                directory.book.logEnds(),
                ownCluster.stored.isEntered() ? Optional.of(ownCluster.recoveries.logId()) : Optional.empty(),
                settings.cachesToKeep(),
                directory.identity.isConfirmed(),
                directory.identity.actsAsCopy(),
                Optional.of(directory.identity.ids.directory()));
        if (next.equals(newest)) {
            return;
        }
        newest = next;
        if (!isSaving.getAndSet(true)) {
            env.snapshotLoop().execute(this::write);
        }
    }

    /** Runs on the snapshot loop, so that clients' writes do not wait for it. */
    private void write() {
        DiskWork.onceThereIsSpace(env.snapshotLoop(), "News about other nodes cannot be kept", () -> {
            expect(isSaving.get(), "only one write of the file nodes is in flight");
            NodesFile written = newest;
            written.write(env.disk());
            isSaving.set(false);
            if (!written.equals(newest) && !isSaving.getAndSet(true)) {
                env.snapshotLoop().execute(this::write);
            }
        });
    }
}
