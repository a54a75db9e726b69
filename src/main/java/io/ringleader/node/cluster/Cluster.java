package io.ringleader.node.cluster;

import io.ringleader.config.ClusterRecord;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.RingRecord;
import io.ringleader.raft.Configuration;
import io.ringleader.store.command.ByteWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The identity of a cluster, its ring and its settings. All nodes of the cluster keep this on disk. Immutable.
 *
 * @param id random, never 0. Two clusters that were founded separately have different ids, even if they have the same
 *     name
 * @param founders the nodes that founded the cluster. The value for a node is the server id that all its first replicas
 *     have
 * @param record the ring and the settings in force, as far as the node knows
 */
public record Cluster(long id, SortedMap<Integer, Long> founders, ClusterRecord record) {
    private static final int FOUNDER_BYTES = Integer.BYTES + Long.BYTES;

    public Cluster {
        founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
    }

    /** Creates a cluster without settings. */
    public Cluster(long id, SortedMap<Integer, Long> founders, RingRecord ring) {
        this(id, founders, new ClusterRecord(ring, ClusterSettings.NONE));
    }

    public RingRecord ring() {
        return record.ring();
    }

    Cluster withId(long other) {
        return new Cluster(other, founders, record);
    }

    Cluster with(ClusterRecord next) {
        return new Cluster(id, founders, next);
    }

    /** Returns the first configuration of a group whose replicas are on these nodes. */
    public Configuration firstVoters(List<Integer> nodes) {
        return new Configuration(0, nodes.stream().map(founders::get).toList());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter();
        out.putLong(id);
        out.putInt(founders.size());
        founders.forEach((node, server) -> {
            out.putInt(node);
            out.putLong(server);
        });
        byte[] shape = record.encode();
        out.putBytes(shape, 0, shape.length);
        return out.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are not what {@link #encode} makes */
    public static Cluster decode(byte[] bytes) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            long id = in.getLong();
            int count = in.getInt();
            if (id == 0 || count < 1 || in.remaining() < (long) count * FOUNDER_BYTES) {
                throw new IllegalArgumentException("The description of a cluster has the id " + id + " and " + count
                        + " nodes in " + in.remaining() + " bytes.");
            }
            Map<Integer, Long> founders = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                founders.put(in.getInt(), in.getLong());
            }
            byte[] shape = new byte[in.remaining()];
            in.get(shape);
            return new Cluster(id, new TreeMap<>(founders), ClusterRecord.decode(shape));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("The description of a cluster ends too early.", e);
        }
    }
}
