package io.ringleader.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.recovery.RecoveryId;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * One step of {@code ringleader recover}, which the command sends to a node as a line of text. The line ends with a
 * proof that the sender knows the secret of the cluster. A recorded line has no effect a second time.
 */
public sealed interface RecoveryOrder {
    /** Names the recovery. Its term is higher than every term of the cluster, and than every earlier recovery. */
    RecoveryId id();

    /** The words of the order, without the proof. */
    String text();

    /**
     * @param newClusterId the id with which the running nodes become a cluster of their own; 0 if the id stays
     * @param isSurvivor whether the operator has said that the node is real, although it acts as a copy
     */
    record Prepare(RecoveryId id, long newClusterId, boolean isSurvivor) implements RecoveryOrder {
        /** Returns whether the order says what a node must do that acts as a copy. */
        public boolean isDecided() {
            return newClusterId != 0 || isSurvivor;
        }

        @Override
        public String text() {
            return (isSurvivor ? "survive " : "prepare ") + id + (newClusterId == 0 ? "" : " " + newClusterId);
        }
    }

    record Fence(RecoveryId id) implements RecoveryOrder {
        @Override
        public String text() {
            return "fence " + id;
        }
    }

    /**
     * @param lastTerm the term of the last entry that the replica must have
     * @param lastIndex the index of that entry
     * @param casAbove the partition gives only cas ids above this number from now on
     */
    record Continue(RecoveryId id, int partition, long lastTerm, long lastIndex, long casAbove)
            implements RecoveryOrder {
        @Override
        public String text() {
            return "continue " + id + " " + partition + " " + lastTerm + " " + lastIndex + " " + casAbove;
        }
    }

    /** Returns the line for the node, without its line end. */
    default String line(String clusterName, Optional<String> secret) {
        byte[] proof = OrderProof.of("recover", text().getBytes(UTF_8), clusterName, secret);
        return "recover " + text() + " " + HexFormat.of().formatHex(proof);
    }

    /**
     * Checks the proof, and returns the order.
     *
     * @param words the words of the line after {@code recover}
     * @throws IllegalArgumentException if this is no order for the cluster; the message says why
     */
    static RecoveryOrder read(List<String> words, String clusterName, List<String> secrets) {
        String form = "(prepare ID( N)?|(survive|fence) ID|continue ID \\d{1,5} N N N) [0-9a-f]{64}"
                .replace("N", "\\d{1,18}")
                .replace("ID", RecoveryId.FORM);
        if (!String.join(" ", words).matches(form)) {
            throw new IllegalArgumentException("this is no step of a recovery: use \"ringleader recover\"");
        }
        List<String> order = words.subList(0, words.size() - 1);
        byte[] proof = HexFormat.of().parseHex(words.get(order.size()));
        OrderProof.require(proof, "recover", String.join(" ", order).getBytes(UTF_8), clusterName, secrets);
        RecoveryId id = RecoveryId.parse(order.get(1));
        if (!id.hasTiebreaker()) {
            throw new IllegalArgumentException(
                    "this \"ringleader recover\" is of a release that is too old. Use the release of the nodes");
        }
        long[] numbers = order.stream().skip(2).mapToLong(Long::parseLong).toArray();
        return switch (order.get(0)) {
            case "prepare" -> new Prepare(id, numbers.length > 0 ? numbers[0] : 0, false);
            case "survive" -> new Prepare(id, 0, true);
            case "fence" -> new Fence(id);
            default -> new Continue(id, (int) numbers[0], numbers[1], numbers[2], numbers[3]);
        };
    }
}
