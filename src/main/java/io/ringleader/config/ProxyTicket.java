package io.ringleader.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The id and the incarnation that a cluster has lent to a proxy. Nodes sign the ticket with the secret of the cluster, so
 * that no client can send batches in the name of another proxy.
 *
 * @param proofs in hexadecimal, the newest first. There are several while the operator changes the secret
 */
public record ProxyTicket(int id, long incarnation, List<String> proofs) {
    public static final int PROOFS_MAX = 4;
    public static final int PROOF_BYTES = OrderProof.BYTES;

    /** Returns a ticket with a proof for each secret that this node accepts. */
    public static ProxyTicket signed(int id, long incarnation, long clusterId, ClusterConfig config) {
        byte[] text = (clusterId + " " + id + " " + incarnation).getBytes(US_ASCII);
        List<String> secrets = config.peerSecrets().isEmpty() ? List.of("") : config.peerSecrets();
        List<String> proofs = secrets.stream()
                .map(secret -> OrderProof.of("proxy", text, config.name(), Optional.of(secret)))
                .map(HexFormat.of()::formatHex)
                .toList();
        return new ProxyTicket(id, incarnation, proofs);
    }

    public boolean sharesProofWith(ProxyTicket other) {
        return proofs.stream().anyMatch(own -> other.proofs.stream().anyMatch(theirs -> isSame(own, theirs)));
    }

    /** Compares in constant time. */
    private static boolean isSame(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(US_ASCII), other.getBytes(US_ASCII));
    }

    public ProxyTicket withProofsOf(ProxyTicket newer) {
        Stream<String> all = Stream.concat(newer.proofs.stream(), proofs.stream());
        return new ProxyTicket(id, incarnation, all.distinct().limit(PROOFS_MAX).toList());
    }
}
