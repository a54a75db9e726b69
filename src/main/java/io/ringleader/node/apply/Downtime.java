package io.ringleader.node.apply;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Reason;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.disk.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the time of partitions pass while their node is stopped, without trusting a wall clock. The node writes a
 * {@link ClockFile} each second if the notes have changed, and when it stops.
 *
 * <p>When a restarted replica has applied its log up to the noted entry, it continues with the noted time. It then has the
 * same time as a replica that has kept running without a network, so no new rule is needed for clusters: each later time
 * stamp replaces the noted time, even if the stamp is lower. Suppose a rebooted node leads, is an hour behind, and grants a
 * lock. If another replica kept its noted time, the lock would end as soon as that replica leads.
 *
 * <p>So a stop does not count if the process was killed between a write and the next note. An old file does no harm either,
 * for example if a release that ignores the file has written to the log meanwhile.
 */
public final class Downtime {
    private static final Logger log = LoggerFactory.getLogger(Downtime.class);
    private static final long NOTE_NANOS = 1_000_000_000L;

    private final StoreHost store;
    private final Loop storeLoop;
    private final Loop diskLoop;
    private final Clock clock;
    private final Disk disk;
    private final LongSupplier clusterId;

    /** Empty before the start, and on a machine that cannot name its clock. */
    private Optional<String> origin = Optional.empty();

    /** Null before the first write. Only the disk loop uses it, until the loops have ended. */
    private ClockFile written;

    public Downtime(StoreHost store, Loop storeLoop, Loop diskLoop, Clock clock, Disk disk, LongSupplier clusterId) {
        this.store = store;
        this.storeLoop = storeLoop;
        this.diskLoop = diskLoop;
        this.clock = clock;
        this.disk = disk;
        this.clusterId = clusterId;
    }

    /** Called after the replicas are loaded, and before the loops run. */
    public void start() {
        ClockFile.read(disk)
                .ifPresent(file -> file.notesFor(clusterId.getAsLong(), clock).forEach(store::resume));
        origin = clock.monotonicOrigin();
        origin.ifPresent(known -> noteLater());
    }

    private void noteLater() {
        storeLoop.schedule(NOTE_NANOS, () -> {
            ClockFile file = takeNotes();
            diskLoop.execute(() -> {
                write(file);
                storeLoop.execute(this::noteLater);
            });
        });
    }

    /** Called when the loops have ended. */
    public void close() {
        origin.ifPresent(known -> write(takeNotes()));
    }

    private ClockFile takeNotes() {
        long nowNanos = store.times.readClock();
        return new ClockFile(origin.orElseThrow(), nowNanos, clusterId.getAsLong(), store.notes());
    }

    private void write(ClockFile file) {
        if (written != null
                && written.clusterId() == file.clusterId()
                && written.notes().equals(file.notes())) {
            return;
        }
        try {
            file.write(disk);
            written = file;
        } catch (IOException e) {
            log.debug("{} cannot be written: {}", disk.describe(ClockFile.NAME), Reason.of(e));
        }
    }
}
