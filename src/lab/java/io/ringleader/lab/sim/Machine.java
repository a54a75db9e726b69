package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.Limits;
import io.ringleader.loop.Loop;
import io.ringleader.node.Environment;
import io.ringleader.node.Node;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.storage.DataDirectory;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * A machine of a {@link SimCluster}, with the process of its node. The clock and the disk remain when the process ends.
 */
final class Machine {
    private static final long THREAD_DELAY_NANOS = 50_000;
    private static final List<String> LOOPS = List.of("client", "raft", "store");

    final int id;
    MemoryDisk disk;
    final MachineClock clock;
    /** The longest delay before the log loop or the snapshot loop begins a task. */
    long diskDelayNanos;
    /** How long the disk needs to sync a file. */
    long syncNanos;
    /**
     * Whether the node may fail because of its disk, even if no fault has hit the disk since the last start. For
     * example, a file may have been damaged before the start, or a fault may be planned. Such a failure ends only the
     * process of the node, and not the run.
     */
    boolean mayFail;

    /** What {@link DiskFaults#hits} returned at the last start of the node. */
    long hitsAtStart;

    /** How many times in a row the node has refused to start because of the files on its disk. */
    int refusals;

    /** The directories into which the node has moved files because some of them were damaged. */
    private Set<String> setAside = Set.of();

    /**
     * Whether operators start the machine's node when it is down. A machine that is not in use is a spare, or was put
     * away.
     */
    boolean inUse;

    /** The generation of the last process. */
    Generation generation;

    int starts;
    /** How many changes of files came from recording the starts. Even a node that then refuses to start makes these changes. */
    long identityChanges;
    /** How many times the machine was replaced by another machine. */
    int replaced;

    /** The configuration that the node finds when it next starts. */
    ClusterConfig config;

    /** The configuration at the last start. Before the first start, the configuration that the node will find. */
    ClusterConfig configInForce;

    VirtualProcess process;
    /** The process that was told to stop, or null. */
    VirtualProcess leaving;

    Node node;
    /** Empty except while the process starts its node again, see {@link SimRestart}. */
    List<PartitionStore> parents = List.of();
    /**
     * The {@link Raft} of each partition in the last process that came up. While the node is down, these objects show
     * which replicas are on its disk.
     */
    final Map<Integer, Raft> rafts = new TreeMap<>();

    /** By partition: the observers that check the steps of the latest replica. */
    final Map<Integer, List<StepObserver>> checks = new TreeMap<>();

    /** A replica. The first replicas of a node have the same id. */
    private record Server(int partition, long id) {}

    private final Set<Server> everStarted = new HashSet<>();
    /** The reverted replicas, see {@link #unlessReverted}. */
    private final Set<Server> reverted = new HashSet<>();

    /** The id of the log with which the node was reverted as the only voter of a partition; otherwise 0. */
    private long soleVoterLog;
    /** The disks that knew the lost state of that log when the machine was reverted. */
    private List<MemoryDisk> witnesses = List.of();

    private boolean isProcessUnaware;
    /** Whether the newest process was {@linkplain #isUnaware unaware} when it started. */
    boolean startedUnaware;

    private final ClusterOptions options;

    Machine(int id, MemoryDisk disk, MachineClock clock, ClusterOptions options, ClusterConfig config) {
        this.id = id;
        this.disk = disk;
        this.clock = clock;
        this.options = options;
        diskDelayNanos = options.diskDelayNanos;
        this.config = config;
        configInForce = config;
    }

    /**
     * Creates a new process on this machine, and returns everything that its node needs.
     *
     * @param shutdown called when a client tells the node to end
     */
    Environment boot(
            VirtualWorld world,
            String host,
            Runnable shutdown,
            Environment.Restart restart,
            IntFunction<StepObserver> observers)
            throws IOException {
        starts++;
        if (clock.hasJumped()) {
            ClockFile.read(disk.copy(0))
                    .map(ClockFile::taken)
                    .filter(noted -> noted.isBefore(clock))
                    .ifPresent(noted -> clock.onStart(noted.monotonicNanos()));
        }
        process = world.process(host, clock::trueNanosOf);
        process.clock = clock;
        startedUnaware = hasSoleVoterLog();
        isProcessUnaware = startedUnaware;
        process.setLookUpMillis(options.lookUpMillis);
        process.waitForDisk(() -> disk.workNanos(syncNanos, options.readNanosPerByte, options.writeNanosPerByte));
        Limits limits = options.limits();
        Loop clientLoop = process.loop("client", THREAD_DELAY_NANOS);
        Loop raftLoop = threadOf("raft").equals("client") ? clientLoop : process.loop("raft", THREAD_DELAY_NANOS);
        long outputMaxBytes = limits.connectionOutputMaxBytes() + limits.itemMaxBytes() + (128 << 10);
        long changes = disk.changesOfFiles();
        try {
            disk.incarnation = options.writesIdentity
                    ? DataDirectory.recordStart(disk, config.name(), id, disk.incarnation, world.random())
                    : DataDirectory.nextIncarnation(disk.incarnation, world.random());
        } finally {
            identityChanges += disk.changesOfFiles() - changes;
        }
        return new Environment(
                clock,
                new Random(world.random().nextLong()),
                clientLoop,
                process.network(clientLoop, outputMaxBytes),
                raftLoop,
                process.network(raftLoop, limits.peerBacklogMaxBytes() + (64 << 10)),
                process.loop("log", () -> diskDelayNanos),
                threadOf("store").equals("store") ? process.loop("store", options.storeDelayNanos) : raftLoop,
                process.loop("snapshot", () -> diskDelayNanos),
                process.loop("read", () -> diskDelayNanos),
                disk,
                disk.incarnation,
                Runnable::run,
                () -> new TreeMap<>(Map.of("version", "0.0.1")),
                shutdown,
                restart,
                observers);
    }

    /** Called when the node has started. Only with one replica may a wall clock end items early, and only after a reboot. */
    void onStarted(Collection<Machine> all) {
        if (node.ring().filter(ring -> ring.replicas() == 1).isEmpty()) {
            return;
        }
        Set<Integer> alone = new HashSet<>(rafts.keySet());
        alone.removeIf(
                partition -> rafts.get(partition).configuration().servers().size() != 1);
        Optional<ClockFile.Moment> noted = ClockFile.read(disk.copy(0)).map(ClockFile::taken);
        if (!alone.isEmpty() && noted.isPresent() && !noted.get().isBefore(clock)) {
            all.stream()
                    .filter(writer -> writer.clock.hadOrigin(noted.get().origin()))
                    .forEach(writer -> clock.onStartAfterReboot(noted.get(), writer.clock, alone::contains));
        }
    }

    /** Returns the name of the thread that runs this loop. With fewer than three threads, loops share a thread. */
    String threadOf(String loop) {
        int own = LOOPS.indexOf(loop);
        return own < 0 ? loop : LOOPS.get(Math.min(own, options.loopThreads - 1));
    }

    /**
     * Returns an observer that keeps {@link #rafts} up to date.
     *
     * @param load called when the replica begins to load a received snapshot, if loading takes time
     */
    StepObserver observer(int partition, Runnable load) {
        return new StepObserver() {
            private final Set<SnapshotPoint> loading = new HashSet<>();

            @Override
            public void started(Raft raft, Effects pending) {
                rafts.put(partition, raft);
            }

            @Override
            public void effectsTaken(Raft raft, Effects effects) {
                for (InstallSnapshot chunk : effects.chunksToStore()) {
                    // The leader repeats the last chunk until the snapshot is loaded. Stall only for the first copy of
                    // this chunk.
                    if (chunk.done() && options.loadMaxMillis > 0 && loading.add(chunk.snapshot())) {
                        load.run();
                    }
                }
                if (effects.removed()) {
                    rafts.remove(partition);
                }
            }
        };
    }

    /** Called when the disk was reverted to the snapshot. */
    void revert(MachineSnapshot snapshot, Collection<Machine> all) {
        reverted.addAll(everStarted);
        soleVoterLog = snapshot.hasSoleVoter() ? snapshot.log() : 0;
        witnesses = all.stream()
                .map(each -> each.disk)
                .filter(snapshot::isOlderThanMarkOn)
                .toList();
        newlySetAside(); // the snapshot may have files that the node set aside before it was taken
    }

    /** Ends the checks of the running replicas. From now on, {@link #rafts} also has reverted replicas. */
    void endChecks() {
        checks.values().forEach(List::clear);
        reverted.clear();
    }

    /**
     * Returns whether the node was reverted to a time when it was the only voter of a partition, and no other node has
     * told it yet. Such a node serves old data and cannot know it.
     */
    boolean isUnaware() {
        return isUp() ? isProcessUnaware : hasSoleVoterLog();
    }

    /**
     * Returns whether clients of this node may get the old data of a running, unaware node. Either this node is unaware, or
     * its disk is too new to know the lost state, so it trusts the unaware node. Both cases are outside the guarantees
     * (docs/rare-procedures.md), so no checked client gets a connection.
     */
    boolean mayServeOldData(Collection<Machine> all) {
        return all.stream()
                .filter(each -> each.isUp() && each.isUnaware())
                .anyMatch(unaware -> unaware == this || !unaware.witnesses.contains(disk));
    }

    /**
     * Called when the node notices a revert. It also silences the replicas that it has created since the revert, and
     * deletes them without a step of Raft, so they count as lost, too. Returns whether the node was unaware.
     */
    boolean onRevertNoticed() {
        if (!reverted.isEmpty()) {
            reverted.addAll(everStarted);
            rafts.clear();
        }
        boolean wasUnaware = isProcessUnaware;
        isProcessUnaware = false;
        return wasUnaware;
    }

    /** A node that notices a revert gives its log a new id. */
    private boolean hasSoleVoterLog() {
        try {
            return soleVoterLog != 0
                    && ClusterFile.read(disk.copy(0))
                            .filter(file -> file.foundingServer() == soleVoterLog)
                            .isPresent();
        } catch (IOException _) {
            return false; // the node will set its files aside
        }
    }

    /**
     * Returns an observer that passes on the steps of a replica, unless the replica was reverted. For all
     * checks, such a replica is lost with its disk. So they fail if another replica receives a new message from it.
     */
    StepObserver unlessReverted(int partition, List<StepObserver> observers) {
        return new StepObservers(partition, observers, raft -> {
            Server server = new Server(partition, raft.id());
            everStarted.add(server);
            return !reverted.contains(server);
        });
    }

    /** Called when the process has ended. */
    void losePower() {
        disk.powerLoss();
        clock.reboot();
    }

    /** Returns whether the failure of a loop was caused by the disk. */
    static boolean isOfItsDisk(Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof IOException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the node may end or refuse to start because of its disk. This is so if {@link #mayFail} is set,
     * or if the disk has had a fault since the last start.
     */
    boolean isExcused() {
        return mayFail || disk.faults().hits() > hitsAtStart;
    }

    /**
     * Stops the node in good order.
     *
     * @throws IOException if the node cannot write its last data to the disk, and {@link #isExcused} is false
     */
    void endInOrder() throws IOException {
        process.kill();
        try {
            node.close();
        } catch (IOException e) {
            if (!isExcused()) {
                throw e;
            }
        } catch (MemoryDisk.PowerLost _) {
            losePower();
        }
        disk.killProcess();
    }

    /**
     * Returns why the node has set damaged files aside since the last call; empty if it has set none aside. The node
     * has lost the replicas in these files.
     */
    Optional<String> newlySetAside() {
        Map<String, String> reasons = disk.paths().stream()
                .filter(DamagedFiles::isReason)
                .collect(Collectors.toMap(
                        path -> path.substring(0, path.indexOf('/')),
                        path -> new String(disk.content(path), StandardCharsets.UTF_8)));
        Set<String> before = setAside;
        setAside = Set.copyOf(reasons.keySet());
        return reasons.entrySet().stream()
                .filter(each -> !before.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Returns whether the node's next start continues its switch to new partitions. */
    boolean isSwitching() {
        return disk.exists("next/chosen") || disk.exists("next/install");
    }

    boolean isUp() {
        return process != null && process.isAlive();
    }
}
