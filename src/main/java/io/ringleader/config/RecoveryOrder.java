package io.ringleader.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * One step of {@code ringleader recover}, which the command sends to a node as a line of text. The line ends with a
 * proof that the sender knows the secret of the cluster. A recorded line has no effect a second time.
 */
public sealed interface RecoveryOrder {
    /** Names the recovery. It is higher than every term of the cluster, and than every earlier recovery. */
    long term();

    /** The words of the order, without the proof. */
    String text();

    /** @param newClusterId the id with which the running nodes become a cluster of their own; 0 if the id stays */
    record Prepare(long term, long newClusterId) implements RecoveryOrder {
        @Override
        public String text() {
            return "prepare " + term + (newClusterId == 0 ? "" : " " + newClusterId);
        }
    }

    record Fence(long term) implements RecoveryOrder {
        @Override
        public String text() {
            return "fence " + term;
        }
    }

    /**
     * @param lastTerm the term of the last entry that the replica must have
     * @param lastIndex the index of that entry
     * @param casAbove the partition gives only cas ids above this number from now on
     */
    record Continue(long term, int partition, long lastTerm, long lastIndex, long casAbove) implements RecoveryOrder {
        @Override
        public String text() {
            return "continue " + term + " " + partition + " " + lastTerm + " " + lastIndex + " " + casAbove;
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
        String form =
                "(prepare( \\d{1,18})?|fence|continue \\d{1,18} \\d{1,5} \\d{1,18} \\d{1,18}) \\d{1,18} [0-9a-f]{64}";
        if (!String.join(" ", words).matches(form)) {
            throw new IllegalArgumentException("this is no step of a recovery: use \"ringleader recover\"");
        }
        List<String> order = words.subList(0, words.size() - 1);
        byte[] proof = HexFormat.of().parseHex(words.get(order.size()));
        OrderProof.require(proof, "recover", String.join(" ", order).getBytes(UTF_8), clusterName, secrets);
        long[] numbers = order.stream().skip(1).mapToLong(Long::parseLong).toArray();
        return switch (order.get(0)) {
            case "prepare" -> new Prepare(numbers[0], numbers.length > 1 ? numbers[1] : 0);
            case "fence" -> new Fence(numbers[0]);
            default -> new Continue(numbers[0], (int) numbers[1], numbers[2], numbers[3], numbers[4]);
        };
    }
}
