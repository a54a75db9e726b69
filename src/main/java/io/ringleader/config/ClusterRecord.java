package io.ringleader.config;

/**
 * All that the nodes of a cluster agree on. The log of partition 0 decides the order of the records, and the nodes send each
 * other the newest record.
 */
public record ClusterRecord(RingRecord ring, ClusterSettings settings) {
    /** A record without settings is only a ring record, so earlier releases can read it. */
    private static final int WITH_SETTINGS_FORMAT = 3;
    /** A {@link SettingsOrder} has the number 4. */
    private static final int WITH_REPLACED_FORMAT = 5;

    /** Rises with each change of the ring or the settings. A record replaces only a record with a lower revision. */
    public long revision() {
        return ring.version() + settings.version();
    }

    public ClusterRecord with(RingRecord next) {
        return new ClusterRecord(next, settings);
    }

    public ClusterRecord with(ClusterSettings next) {
        return new ClusterRecord(ring, next);
    }

    public byte[] encode() {
        return settings.version() == 0
                ? ring.encode()
                : Binary.encode(out -> {
                    out.writeByte(settings.replaced().isPresent() ? WITH_REPLACED_FORMAT : WITH_SETTINGS_FORMAT);
                    settings.write(out);
                    if (settings.replaced().isPresent()) {
                        settings.replaced().get().write(out);
                    }
                    ring.write(out);
                });
    }

    /** @throws IllegalArgumentException if the bytes are not what {@link #encode} makes */
    public static ClusterRecord decode(byte[] bytes) {
        if (bytes.length == 0 || (bytes[0] != WITH_SETTINGS_FORMAT && bytes[0] != WITH_REPLACED_FORMAT)) {
            return new ClusterRecord(RingRecord.decode(bytes), ClusterSettings.NONE);
        }
        return Binary.decode("The record of a cluster", bytes, in -> {
            in.readByte();
            ClusterSettings settings = ClusterSettings.read(in);
            if (bytes[0] == WITH_REPLACED_FORMAT) {
                settings = settings.with(ReplacedValues.read(in));
            }
            return new ClusterRecord(RingRecord.read(in), settings);
        });
    }
}
