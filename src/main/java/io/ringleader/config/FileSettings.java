package io.ringleader.config;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * What the file of one node says about the settings of the cluster, and since when.
 *
 * @param values see {@link #wantedBy}
 * @param since by the first key of each {@linkplain Schema#clusterGroups group}: the version of the
 *     {@link ClusterSettings} that the node had when it first started with these values. 0 if the node has never had
 *     other values
 */
public record FileSettings(Settings values, SortedMap<String, Long> since) {
    private static final Pattern LINE =
            Pattern.compile("^setting (\\S+) has crc32 (\\d{1,10}) since version (\\d{1,18})$", Pattern.MULTILINE);

    /**
     * Returns the settings of the cluster that this file asks for, with their defaults. A file without leases asks for no
     * times of leases, and a file without a margin for clocks leaves it to {@link ClusterSettings}.
     */
    public static Settings wantedBy(Settings file) {
        Settings wanted = Settings.NONE;
        for (Setting<?> setting : Schema.ALL) {
            if (setting.scope() == Setting.Scope.CLUSTER && setting != Schema.CLOCK_DRIFT) {
                wanted = copy(setting, file, wanted);
            }
        }
        return ReadPolicy.of(file).reliesOnClocks()
                ? copy(Schema.ELECTION_MIN, file, wanted).with(List.of(Schema.CLOCK_DRIFT), file)
                : wanted;
    }

    private static <T> Settings copy(Setting<T> setting, Settings from, Settings to) {
        return to.with(setting, from.get(setting));
    }

    /**
     * Compares the file with the file of the node's previous process.
     *
     * @param kept a text that contains the {@link #lines} of the previous process, if there was one
     * @param version the version of the cluster's settings that the node has on its disk
     */
    public static FileSettings of(Settings file, String kept, long version) {
        Settings values = wantedBy(file);
        List<MatchResult> lines = LINE.matcher(kept).results().toList();
        SortedMap<String, Long> since = new TreeMap<>();
        for (List<Setting<?>> group : Schema.clusterGroups()) {
            String key = group.get(0).key();
            since.put(
                    key,
                    lines.stream()
                            .filter(line -> line.group(1).equals(key))
                            .map(line -> Long.parseLong(line.group(2)) == checksum(values, group)
                                    ? Long.parseLong(line.group(3))
                                    : version)
                            .findFirst()
                            .orElse(0L));
        }
        return new FileSettings(values, since);
    }

    private static long checksum(Settings values, List<Setting<?>> group) {
        CRC32 crc = new CRC32();
        crc.update(Binary.encode(values.only(group)::write));
        return crc.getValue();
    }

    /** Returns the text that the node keeps for its next process. */
    public String lines() {
        StringBuilder lines = new StringBuilder();
        for (List<Setting<?>> group : Schema.clusterGroups()) {
            lines.append("setting " + group.get(0).key() + " has crc32 " + checksum(values, group) + " since version "
                    + since(group) + "\n");
        }
        return lines.toString();
    }

    long since(List<Setting<?>> group) {
        return since.getOrDefault(group.get(0).key(), 0L);
    }

    public byte[] encode() {
        return Binary.encode(out -> {
            values.write(out);
            out.writeByte(since.size());
            for (String key : since.keySet()) {
                out.writeUTF(key);
                out.writeLong(since.get(key));
            }
        });
    }

    /** @throws IllegalArgumentException if the bytes are not what {@link #encode} makes */
    public static FileSettings decode(byte[] bytes) {
        return Binary.decode("The settings of a file", bytes, in -> {
            Settings values = Settings.read(in);
            SortedMap<String, Long> since = new TreeMap<>();
            for (int left = in.readUnsignedByte(); left > 0; left--) {
                since.put(in.readUTF(), in.readLong());
            }
            return new FileSettings(values, since);
        });
    }
}
