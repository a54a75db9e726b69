package io.ringleader.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An order tells the cluster to use a new ring. An operator sends it to a node. The order consists of the ring record
 * and a proof that the sender knows the secret of the cluster. Without the proof, any client could change the nodes of
 * the cluster. Nobody can record an order and send it again, because the version of a new ring must be higher than the
 * version of the current ring.
 */
public final class RingOrder {
    /** An operator sends the order as an {@code append} to this key. */
    public static final String KEY = "ringleader:ring";

    private static final String PURPOSE = "ring";

    private RingOrder() {}

    /** Creates an order. If the cluster has no secret, the proof is made with an empty secret. */
    public static byte[] of(RingRecord ring, String clusterName, Optional<String> secret) {
        byte[] record = ring.encode();
        byte[] order =
                Arrays.copyOf(OrderProof.of(PURPOSE, record, clusterName, secret), OrderProof.BYTES + record.length);
        System.arraycopy(record, 0, order, OrderProof.BYTES, record.length);
        return order;
    }

    /**
     * Checks the proof of an order, and returns the new ring.
     *
     * @param secrets see {@link ClusterConfig#peerSecrets}
     * @throws IllegalArgumentException if this is no order for the cluster; the message says why
     */
    public static RingRecord read(byte[] order, String clusterName, List<String> secrets) {
        if (order.length < OrderProof.BYTES) {
            throw new IllegalArgumentException(
                    "An order for another ring has more than " + OrderProof.BYTES + " bytes.");
        }
        byte[] record = Arrays.copyOfRange(order, OrderProof.BYTES, order.length);
        OrderProof.require(Arrays.copyOf(order, OrderProof.BYTES), PURPOSE, record, clusterName, secrets);
        return RingRecord.decode(record);
    }
}
