package io.ringleader.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * An order tells the cluster to use a new ring. An operator sends it to a node. The order consists of the ring record
 * and a proof that the sender knows the secret of the cluster. Without the proof, any client could change the nodes of
 * the cluster. Nobody can record an order and send it again, because the version of a new ring must be higher than the
 * version of the current ring.
 */
public final class RingOrder {
    /** An operator sends the order as an {@code append} to this key. */
    public static final String KEY = "ringleader:ring";

    private static final String HMAC = "HmacSHA256";
    private static final int PROOF_BYTES = 32;

    private RingOrder() {}

    /** Creates an order. If the cluster has no secret, the proof is made with an empty secret. */
    public static byte[] of(RingRecord ring, String clusterName, Optional<String> secret) {
        byte[] record = ring.encode();
        byte[] order = Arrays.copyOf(proof(record, clusterName, secret), PROOF_BYTES + record.length);
        System.arraycopy(record, 0, order, PROOF_BYTES, record.length);
        return order;
    }

    /**
     * Checks the proof of an order, and returns the new ring.
     *
     * @param secrets see {@link ClusterConfig#peerSecrets}
     * @throws IllegalArgumentException if this is no order for the cluster; the message says why
     */
    public static RingRecord read(byte[] order, String clusterName, List<String> secrets) {
        if (order.length < PROOF_BYTES) {
            throw new IllegalArgumentException("An order for another ring has more than " + PROOF_BYTES + " bytes.");
        }
        byte[] record = Arrays.copyOfRange(order, PROOF_BYTES, order.length);
        byte[] proof = Arrays.copyOf(order, PROOF_BYTES);
        if ((secrets.isEmpty() ? List.of("") : secrets)
                .stream()
                        .noneMatch(secret ->
                                MessageDigest.isEqual(proof, proof(record, clusterName, Optional.of(secret))))) {
            throw new IllegalArgumentException("cluster.name or cluster.peer_secret is not that of this cluster");
        }
        return RingRecord.decode(record);
    }

    private static byte[] proof(byte[] record, String clusterName, Optional<String> secret) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(("ring " + secret.orElse("")).getBytes(UTF_8), HMAC));
            mac.update(clusterName.getBytes(UTF_8));
            mac.update((byte) 0);
            return mac.doFinal(record);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every Java runtime has " + HMAC + ".", e);
        }
    }
}
