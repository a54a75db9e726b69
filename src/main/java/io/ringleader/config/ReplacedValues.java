package io.ringleader.config;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The last values of settings that {@code apply} has replaced. A value may have 8 KiB, so this record has only checksums. If a
 * new value has the checksum of a replaced value, the new value just needs an {@code apply}, too.
 *
 * @param checksums of texts such as {@code cluster.reads = "local"}, the newest first
 */
public record ReplacedValues(List<Integer> checksums) {
    static final ReplacedValues NONE = new ReplacedValues(List.of());
    static final int MAX = 255;

    /** Adds the values of {@code former}, and removes the values that are now in force. */
    ReplacedValues with(List<Settings> former, Settings inForce) {
        List<Integer> present = checksumsOf(inForce).toList();
        return new ReplacedValues(
                Stream.concat(former.stream().flatMap(ReplacedValues::checksumsOf), checksums.stream())
                        .filter(checksum -> !present.contains(checksum))
                        .distinct()
                        .limit(MAX)
                        .toList());
    }

    ReplacedValues and(ReplacedValues older) {
        return new ReplacedValues(Stream.concat(checksums.stream(), older.checksums.stream())
                .distinct()
                .limit(MAX)
                .toList());
    }

    /** Returns whether the change would bring a replaced value back. */
    boolean forbid(Settings.Difference change) {
        return checksums.contains(checksum(change.setting(), change.to()));
    }

    private static Stream<Integer> checksumsOf(Settings values) {
        return values.written().stream().map(setting -> checksum(setting, Setting.toToml(values.get(setting))));
    }

    private static int checksum(Setting<?> setting, String value) {
        CRC32 crc = new CRC32();
        crc.update((setting.key() + " = " + value).getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    void write(DataOutputStream out) throws IOException {
        out.writeByte(checksums.size());
        for (int checksum : checksums) {
            out.writeInt(checksum);
        }
    }

    static ReplacedValues read(DataInputStream in) throws IOException {
        List<Integer> checksums = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            checksums.add(in.readInt());
        }
        return new ReplacedValues(List.copyOf(checksums));
    }
}
