package io.ringleader.node.peer;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.net.peer.AddressBook;
import io.ringleader.net.peer.LogEnd;
import io.ringleader.node.apply.CacheMessage;
import io.ringleader.node.cluster.Cluster;
import io.ringleader.node.cluster.ClusterBootstrap;
import io.ringleader.node.replica.Echo;
import io.ringleader.node.replica.Health;
import io.ringleader.node.replica.LeaseNote;
import io.ringleader.node.replica.MemoryShares;
import io.ringleader.node.replica.ReadRound;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.store.command.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures how long it takes to write and to read frames between nodes. Each frame has an entry of 2 KiB for each of 16
 * partitions. The result is the time for one message.
 */
@State(Scope.Thread)
public class PeerCodecBenchmark {
    private static final int MESSAGES = 16;
    private static final int PAYLOAD_BYTES = 2048;

    private final List<Message> messages = new ArrayList<>();
    private final ByteWriter out = new ByteWriter();
    private final Counter counter = new Counter();
    private byte[] frame;

    /** Creates the messages, and a frame with them. */
    @Setup
    public void setUp() {
        for (int i = 0; i < MESSAGES; i++) {
            Entry entry = new Entry(100, 3, EntryType.COMMANDS, new byte[PAYLOAD_BYTES]);
            messages.add(new Message.AppendEntries(1, 2, 3, 99, 3, List.of(entry), 98));
        }
        write();
        frame = out.toByteArray();
    }

    /** Writes all messages into one frame. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public int write() {
        out.clear();
        for (int i = 0; i < MESSAGES; i++) {
            PeerCodec.write(out, i, messages.get(i));
        }
        return out.length();
    }

    /** Reads all messages of a frame. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public long read() {
        PeerCodec.read(1, frame, 0, frame.length, counter);
        return counter.sum;
    }

    private static final class Counter implements PeerCodec.Receiver {
        long sum;

        @Override
        public void onMessage(int partition, Message message) {
            sum += partition + message.term();
        }

        @Override
        public void onLeaseNote(int node, int partition, LeaseNote note) {}

        @Override
        public void onReadRound(int node, ReadRound message) {}

        @Override
        public void onRequest(BatchRequest request) {
            throw new IllegalStateException("There is no request in the frame.");
        }

        @Override
        public void onRelay(int target, BatchRequest request) {
            throw new IllegalStateException("There is no relayed request in the frame.");
        }

        @Override
        public void onBatchResult(BatchResult response) {
            throw new IllegalStateException("There is no response in the frame.");
        }

        @Override
        public void onHealth(int node, Health health) {
            throw new IllegalStateException("Nobody leaves.");
        }

        @Override
        public void onEcho(int node, Echo echo) {}

        @Override
        public void onClocks(int node, long wallMillis) {
            throw new IllegalStateException("There are no clocks in the frame.");
        }

        @Override
        public void onLogEnd(int node, LogEnd logEnd) {
            throw new IllegalStateException("There is no mark in the frame.");
        }

        @Override
        public void onVersions(int node, VersionAgreement.Report report) {
            throw new IllegalStateException("There are no versions in the frame.");
        }

        @Override
        public void onSettings(int node, SettingsAgreement.Report report) {
            throw new IllegalStateException("There are no versions in the frame.");
        }

        @Override
        public void onReplica(int node, int partition, ReplicaStatus replica) {
            throw new IllegalStateException("Nobody tells of a replica.");
        }

        @Override
        public void onMemory(int node, MemoryShares.Room room) {
            throw new IllegalStateException("Nobody has memory.");
        }

        @Override
        public void onNewestProcess(int node, int about, AddressBook.Entry newest) {
            throw new IllegalStateException("There is no address in the frame.");
        }

        @Override
        public void onSize(int node, int partition, long bytes) {
            throw new IllegalStateException("No partition has a size.");
        }

        @Override
        public void onUnreached(int node, List<Integer> unreached) {
            throw new IllegalStateException("All nodes are reached.");
        }

        @Override
        public void onMovingVoters(int node, int partition, List<Integer> unreached) {
            throw new IllegalStateException("All nodes are reached.");
        }

        @Override
        public void onCache(int node, CacheMessage message) {}

        @Override
        public void onProxyIds(int node, IdMessage message) {}

        @Override
        public void onClone(int node, int original, long process) {}

        @Override
        public void onLeads(int node, int partition) {
            throw new IllegalStateException("Nobody leads.");
        }

        @Override
        public void onNewNode(int node, ClusterBootstrap.NewNode message) {
            throw new IllegalStateException("Nobody is new.");
        }

        @Override
        public void onCluster(int node, Cluster cluster) {
            throw new IllegalStateException("Nobody tells of a cluster.");
        }
    }
}
