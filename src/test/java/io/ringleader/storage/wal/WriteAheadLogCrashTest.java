package io.ringleader.storage.wal;

import static io.ringleader.storage.Storage.newestSegment;
import static io.ringleader.storage.Storage.openLog;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.PersistentState;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Checks that the log loses no acknowledged record in any crash that {@link MemoryDisk} can simulate. */
class WriteAheadLogCrashTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(12 * 1024, 1 << 20);

    @Property(tries = 400)
    void afterAnyCrashTheLogHasAllThatWasAcknowledged(@ForAll long seed) throws IOException {
        liveAndCrash(seed, 6, 120, 200);
    }

    /** With this seed, one recovery finds the deletion of a forgotten group again, and the next recovery does not. */
    @Example
    void aForgottenGroupNeedNotBeReportedAgain() throws IOException {
        liveAndCrash(23_764, 6, 120, 200);
    }

    /** A life must be long, because each start deletes the files that wait to be reused. */
    @Tag("check")
    @Property(tries = 60)
    void afterAnyCrashALogThatReusesFilesHasAllThatWasAcknowledged(@ForAll long seed) throws IOException {
        liveAndCrash(seed, 2, 900, 1_500);
    }

    private static void liveAndCrash(long seed, int lives, int callsMax, int steps) throws IOException {
        MemoryDisk disk = new MemoryDisk(seed);
        Random random = new Random(seed + 1);
        LogHistory history = new LogHistory(seed + 2);
        for (int life = 0; life < lives; life++) {
            WriteAheadLog.Opened recovery = openInSpiteOfCrashes(disk, random);
            requirePossible(history, recovery);
            history.restartFrom(recovery.groups(), recovery.deleted());
            disk.losePowerAfter(1 + random.nextInt(callsMax));
            try {
                for (int step = 0; step < steps; step++) {
                    history.step(recovery.log());
                }
                if (random.nextBoolean()) {
                    recovery.log().close();
                }
            } catch (MemoryDisk.PowerLost _) {
                // the test expects this
            }
            crash(disk, random);
        }
        requirePossible(history, openInSpiteOfCrashes(disk, random));
    }

    private static void requirePossible(LogHistory history, WriteAheadLog.Opened recovery) {
        assertThat(recovery.lostEnd()).as("no crash shortens a log").isEmpty();
        assertThat(history.possible()).contains(recovery.groups());
        assertThat(history.deleted())
                .as("groups whose files may still be there")
                .isSubsetOf(recovery.deleted());
        assertThat(Collections.disjoint(recovery.deleted(), recovery.groups().keySet()))
                .isTrue();
    }

    private static WriteAheadLog.Opened openInSpiteOfCrashes(MemoryDisk disk, Random random) throws IOException {
        for (int attempt = 0; attempt < 4; attempt++) {
            disk.losePowerAfter(1 + random.nextInt(10));
            try {
                return open(disk, random.nextLong());
            } catch (MemoryDisk.PowerLost again) {
                crash(disk, random);
            }
        }
        disk.losePowerAfter(Long.MAX_VALUE / 2);
        return open(disk, random.nextLong());
    }

    private static void crash(MemoryDisk disk, Random random) {
        if (random.nextInt(3) == 0) {
            disk.killProcess();
        } else {
            disk.powerLoss();
        }
    }

    @Property(tries = 300)
    void entriesFoundAfterAFailedFsyncSurviveAPowerLoss(@ForAll long seed) throws IOException {
        MemoryDisk disk = new MemoryDisk(seed);
        Random random = new Random(seed + 1);
        LogHistory history = new LogHistory(seed + 2);
        WriteAheadLog log = open(disk, seed).log();
        int failAt = random.nextInt(60);
        try {
            for (int step = 0; step < 200; step++) {
                if (step == failAt) {
                    disk.faults().failSyncs(path -> true);
                }
                history.step(log);
            }
        } catch (IOException _) {
            assertThatThrownBy(log::sync).hasMessageContaining("is not used any more");
        }
        disk.faults().failSyncs(path -> false);
        disk.killProcess();
        Map<Integer, PersistentState> found = open(disk, seed + 3).groups();
        assertThat(history.possible()).contains(found);
        disk.powerLoss();
        assertThat(open(disk, seed + 4).groups()).isEqualTo(found);
    }

    /** A segment that the log has deleted after it had synced the last segment up to {@code syncedEnd}. */
    private record Deleted(String path, byte[] content, int syncedEnd) {
        /** The log deletes a segment only after that sync, so a crash that cuts the log earlier leaves the segment. */
        void restoreIfCutEarlier(MemoryDisk disk, int cut) throws IOException {
            if (cut < syncedEnd) {
                try (DiskFile file = disk.create(path)) {
                    file.write(0, ByteBuffer.wrap(content));
                    file.sync();
                }
            }
        }
    }

    @Tag("long")
    @Tag("check")
    @Example
    void aCutBeforeTheSnapshotThatFreedASegmentLosesNothingElse() throws IOException {
        aLastSegmentCutAnywhereLosesOnlyWhatComesAfterTheCut(8_179_867);
    }

    /** Damages the last segment at every byte: shortens the file there, or overwrites the rest with zeros. */
    @Tag("long")
    @Tag("check")
    @Property(tries = 3, shrinking = ShrinkingMode.OFF)
    void aLastSegmentCutAnywhereLosesOnlyWhatComesAfterTheCut(@ForAll long seed) throws IOException {
        MemoryDisk disk = new MemoryDisk(seed);
        LogHistory history = new LogHistory(seed);
        WriteAheadLog log = open(disk, seed).log();
        List<Integer> acknowledgedStates = new ArrayList<>();
        List<Integer> acknowledgedEnds = new ArrayList<>();
        List<Deleted> deleted = new ArrayList<>();
        String last = "";
        history.create(log, 0);
        for (int step = 0; step < 60; step++) {
            MemoryDisk before = disk.copy(seed);
            history.step(log);
            history.sync(log);
            int end = validEnd(disk.content(newestSegment(disk)));
            before.paths().stream()
                    .filter(path -> path.endsWith(".log") && !disk.exists(path))
                    .forEach(path -> deleted.add(new Deleted(path, before.content(path), end)));
            if (!newestSegment(disk).equals(last)) {
                last = newestSegment(disk);
                acknowledgedStates.clear();
                acknowledgedEnds.clear();
                deleted.clear();
            }
            acknowledgedStates.add(history.acknowledged());
            acknowledgedEnds.add(end);
        }
        byte[] content = disk.content(last);
        int checkpointEnd = (int) SegmentHeader.decode(ByteBuffer.wrap(content)).checkpointEnd();
        int dataEnd = validEnd(content);
        for (int cut = 1; cut <= content.length; cut++) {
            boolean onlyZerosHere = (cut > 64 && cut < SegmentHeader.BYTES - 8) || cut > dataEnd + 8;
            if (onlyZerosHere && cut % 101 != 0 && cut < content.length) {
                continue;
            }
            for (boolean shorten : new boolean[] {true, false}) {
                MemoryDisk damaged = disk.copy(seed);
                damaged.resize(last, cut);
                if (!shorten) {
                    damaged.resize(last, content.length);
                }
                if (cut < checkpointEnd && (shorten || !isZero(content, cut, checkpointEnd))) {
                    // the checkpoint was durable before the file had its name
                    assertThatThrownBy(() -> open(damaged, seed)).isInstanceOf(DamagedFileException.class);
                    continue;
                }
                for (Deleted segment : deleted) {
                    segment.restoreIfCutEarlier(damaged, cut);
                }
                int acknowledged = 0;
                for (int i = 0; i < acknowledgedEnds.size(); i++) {
                    acknowledged = acknowledgedEnds.get(i) <= cut ? acknowledgedStates.get(i) : acknowledged;
                }
                WriteAheadLog.Opened found = open(damaged, seed);
                assertThat(history.possibleFrom(acknowledged))
                        .as("cut at %d", cut)
                        .contains(found.groups());
                assertThat(found.lostEnd().isPresent()).as("cut at %d", cut).isEqualTo(shorten && cut < content.length);
            }
        }
    }

    private static boolean isZero(byte[] content, int from, int to) {
        for (int i = from; i < to; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** The offset after the last record. */
    static int validEnd(byte[] content) {
        ByteBuffer file = ByteBuffer.wrap(content);
        try {
            return new SegmentScan(SegmentScan.Source.of(file), content.length, SegmentHeader.decode(file))
                    .finish()
                    .validEnd();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static WriteAheadLog.Opened open(MemoryDisk disk, long seed) throws IOException {
        return openLog(disk, OPTIONS, seed);
    }
}
