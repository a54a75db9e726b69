package io.ringleader.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Proves that an order comes from an operator, who knows the secret of the cluster, and not from any client. */
final class OrderProof {
    static final int BYTES = 32;

    private static final String HMAC = "HmacSHA256";

    private OrderProof() {}

    /**
     * If the cluster has no secret, the proof is made with an empty secret.
     *
     * @param purpose the kind of the order, so that a proof is worthless for any other kind
     */
    static byte[] of(String purpose, byte[] order, String clusterName, Optional<String> secret) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec((purpose + " " + secret.orElse("")).getBytes(UTF_8), HMAC));
            mac.update(clusterName.getBytes(UTF_8));
            mac.update((byte) 0);
            return mac.doFinal(order);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every Java runtime has " + HMAC + ".", e);
        }
    }

    /**
     * @param secrets see {@link ClusterConfig#peerSecrets}
     * @throws IllegalArgumentException unless the proof was made with one of the secrets
     */
    static void require(byte[] proof, String purpose, byte[] order, String clusterName, List<String> secrets) {
        if ((secrets.isEmpty() ? List.of("") : secrets)
                .stream()
                        .noneMatch(secret ->
                                MessageDigest.isEqual(proof, of(purpose, order, clusterName, Optional.of(secret))))) {
            throw new IllegalArgumentException("cluster.name or cluster.peer_secret is not that of this cluster");
        }
    }
}
