package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.LoopRef;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which records share a write, and when actions run. The test reports which writes are durable. */
class GroupCommitTest {
    private final VirtualWorld world = new VirtualWorld(1);
    private final HeldLoop logLoop = new HeldLoop(world.loop());
    private final LoopRef<LogWriter> log = new LoopRef<>(logLoop);
    private final GroupCommit commit = new GroupCommit();
    private final List<String> ran = new ArrayList<>();
    private int nextGroup;

    @Test
    void theRecordsOfABurstShareOneWrite() {
        burst(3);
        assertThat(logLoop.tasks()).as("a write").isPositive().as("writes").isEqualTo(1);
    }

    @Test
    void aBurstWithoutNewRecordsWritesNothing() {
        burst(1);
        burst(0);
        assertThat(logLoop.tasks()).as("a write").isPositive().as("writes").isEqualTo(1);
    }

    @Test
    void theLogGetsTheRecordsEvenIfItRunsLater() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        HeldLoop raftLoop = new HeldLoop(world.loop());
        raftLoop.hold();
        log.set(new LogWriter(logLoop, world, disk, open(disk).log(), 1 << 20, 1 << 20, new LoopRef<>(raftLoop), null));
        burst(2);
        addRecord();

        world.runMillis(10);

        disk.powerLoss();
        assertThat(open(disk).groups().keySet()).as("the groups on the disk").containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void theTokenCoversRecordsThatAreNotHandedOverYet() {
        burst(1);
        addRecord();
        assertThat(commit.token()).isEqualTo(2);
    }

    @Test
    void withoutNewRecordsTheTokenIsOfTheLastWrite() {
        burst(1);
        assertThat(commit.token()).isEqualTo(1);
    }

    @Test
    void noActionRunsBeforeItsWriteIsDurable() {
        long first = burst(1);
        await(burst(1), "second");
        commit.onDurable(first);
        assertThat(ran).isEmpty();
    }

    @Test
    void oneReportReleasesTheActionsOfAllEarlierWrites() {
        await(burst(1), "first");
        await(burst(1), "second");
        commit.onDurable(commit.lastToken());
        assertThat(ran).contains("first", "second");
    }

    @Test
    void theActionsOfAWriteRunOnceAndInOrder() {
        long token = burst(1);
        List.of("a", "b", "c").forEach(name -> await(token, name));
        commit.onDurable(token);
        commit.onDurable(burst(1));
        assertThat(ran)
                .as("all actions")
                .contains("a", "b", "c")
                .as("once")
                .doesNotHaveDuplicates()
                .as("the order")
                .containsExactly("a", "b", "c");
    }

    @Test
    void anActionForADurableWriteRunsAtOnce() {
        long token = burst(1);
        commit.onDurable(token);
        await(token, "late");
        assertThat(ran).containsExactly("late");
    }

    @Test
    void anActionSeesThatItsWriteIsDurable() {
        long token = burst(1);
        commit.whenDurable(token, () -> assertThat(commit.isDurable(token)).isTrue());
        commit.onDurable(token);
    }

    @Test
    void anActionMayAddAnotherAction() {
        long first = burst(1);
        long second = burst(1);
        commit.whenDurable(first, () -> await(second, "added"));
        commit.onDurable(first);
        commit.onDurable(second);
        assertThat(ran).contains("added");
    }

    /** Adds records, ends the burst, and returns the token of the last write. */
    private long burst(int records) {
        for (int i = 0; i < records; i++) {
            addRecord();
        }
        commit.handOver(log, 0);
        return commit.lastToken();
    }

    private void addRecord() {
        commit.add(LogWriter.Append.of(nextGroup++, new Created(1, Configuration.NONE)));
    }

    private void await(long token, String name) {
        commit.whenDurable(token, () -> ran.add(name));
    }

    private static WriteAheadLog.Opened open(MemoryDisk disk) throws IOException {
        return WriteAheadLog.open(disk, "wal", new WriteAheadLog.Options(64 << 10, 1 << 10), new Random(1), _ -> 0);
    }
}
