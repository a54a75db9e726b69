package io.ringleader.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Tells the cluster to use other settings. An operator sends it like a {@link RingOrder}.
 *
 * @param replaced the version of the settings that the operator has seen. So nobody can record an order and send it later
 * @param wanted see {@link FileSettings#wantedBy}
 */
public record SettingsOrder(long replaced, Settings wanted) {
    private static final String PURPOSE = "settings";
    /** Follows the formats of ring records and of {@link ClusterRecord}. */
    private static final int FORMAT = 4;

    /** Returns the order with its proof. */
    public byte[] encode(String clusterName, Optional<String> secret) {
        byte[] body = Binary.encode(out -> {
            out.writeByte(FORMAT);
            out.writeLong(replaced);
            wanted.write(out);
        });
        return Binary.encode(out -> {
            out.write(OrderProof.of(PURPOSE, body, clusterName, secret));
            out.write(body);
        });
    }

    /**
     * Checks the proof of an order; empty if the bytes are no order for settings.
     *
     * @throws IllegalArgumentException if the order is malformed, or is not for this cluster
     */
    public static Optional<SettingsOrder> read(byte[] order, String clusterName, List<String> secrets) {
        if (order.length <= OrderProof.BYTES || order[OrderProof.BYTES] != FORMAT) {
            return Optional.empty();
        }
        byte[] body = Arrays.copyOfRange(order, OrderProof.BYTES, order.length);
        OrderProof.require(Arrays.copyOf(order, OrderProof.BYTES), PURPOSE, body, clusterName, secrets);
        return Optional.of(Binary.decode("An order for settings", body, in -> {
            in.readByte();
            return new SettingsOrder(in.readLong(), FileSettings.wantedBy(Settings.read(in)));
        }));
    }
}
