package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.RingRecord.Member;
import io.ringleader.it.KeptBytes;
import io.ringleader.ring.Layout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

class RingRecordTest {
    private static final RingRecord THREE = new RingRecord(
            7, 16, 3, 128, 1.25, List.of(member(2, Optional.of("rack-2")), member(1, Optional.empty()), member(3)));

    private static Member member(int id, Optional<String> zone) {
        return new Member(id, new HostPort("10.0.0." + id, 11211), new HostPort("::1", 12210 + id), zone);
    }

    private static Member member(int id) {
        return member(id, Optional.of("b"));
    }

    @Property(tries = 200)
    void aRecordIsReadAsItWasWritten(@ForAll("records") RingRecord record) {
        assertThat(RingRecord.decode(record.encode())).isEqualTo(record);
    }

    @Tag("check")
    @Property(tries = 200)
    void theConfigurationReaderTakesItsText(@ForAll("records") RingRecord record) throws ConfigException {
        String secret = "a \"secret\" with \\ and \n in it";
        ClusterConfig config = ConfigFile.parse(
                record.toToml(Settings.NONE.with(Schema.NAME, "shop").with(Schema.PEER_SECRET, secret)),
                Path.of("/etc/ringleader/shop.toml"));
        assertThat(config.ringRecord()).isEqualTo(record);
        assertThat(config.peerSecret()).contains(secret);
        assertThat(config.name()).isEqualTo("shop");
    }

    private static boolean isLedByOne(String secondHost, String secondZone) {
        Member first = new Member(1, new HostPort("a", 1), new HostPort("a", 2), Optional.of("rack-1"));
        Member second =
                new Member(2, new HostPort(secondHost, 3), new HostPort(secondHost, 4), Optional.of(secondZone));
        return new RingRecord(1, 16, 2, 128, 1.25, List.of(first, second))
                .ring()
                .isLedTogether();
    }

    @Test
    void onOneMachineOneNodeLeadsAllPartitions() {
        assertThat(isLedByOne("a", "rack-1")).isTrue();
        assertThat(isLedByOne("b", "rack-1")).isFalse();
        assertThat(isLedByOne("a", "rack-2")).isFalse();
    }

    /** Nodes of other releases read these bytes. A change of them needs a new format number. */
    @Test
    void theFormatNeverChanges() {
        RingRecord one = new RingRecord(258, 16, 1, 128, 1.25, List.of(member(5, Optional.of("b"))));
        assertThat(one.encode())
                .asHexString()
                .isEqualTo("01" + "0000000000000102" + "0010" + "01" + "0080" + "3FF4000000000000" + "0001" + "0005"
                        + "000E" + hex("10.0.0.5:11211") + "000B" + hex("[::1]:12215") + "0001" + hex("b"));
        KeptBytes.assertKept(
                "ring with copysets", one.withLayout(Layout.COPYSETS).encode());
    }

    private static String hex(String text) {
        StringBuilder hex = new StringBuilder();
        text.chars().forEach(character -> hex.append(String.format("%02X", character)));
        return hex.toString();
    }

    @Test
    void anInvalidRecordIsRefusedWithTheReason() {
        byte[] bytes = THREE.encode();
        for (int length = 0; length < bytes.length; length++) {
            assertRefused(Arrays.copyOf(bytes, length), "it is cut off after " + length + " bytes.");
        }
        assertRefused(Arrays.copyOf(bytes, bytes.length + 2), "There are 2 bytes behind its end.");
        assertRefused(
                changed(bytes, 0, 10),
                "It has format 10, which this release does not know. Use the release that the nodes of the cluster run.");
        assertRefused(changed(bytes, 10, 0), "cluster.partitions is 0 but must be 1 to 4096.");
        assertRefused(changed(bytes, 11, 4), "4 replicas need as many nodes, but there are 3.");
        assertRefused(changed(bytes, 25, 3), "Node 3 is there twice.");
    }

    private static byte[] changed(byte[] bytes, int at, int value) {
        byte[] other = bytes.clone();
        other[at] = (byte) value;
        return other;
    }

    private static void assertRefused(byte[] bytes, String reason) {
        assertThatThrownBy(() -> RingRecord.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("A ring record cannot be read: ")
                .hasMessageEndingWith(reason);
    }

    @Test
    void aRecordThatTheReaderWouldRefuseCannotBeMade() {
        assertThatThrownBy(() -> member(0)).hasMessage("node.id is 0 but must be 1 to 65535.");
        assertThatThrownBy(() -> member(1, Optional.of("a\"b"))).hasMessageContaining("is not a name");
        assertThatThrownBy(() -> new RingRecord(0, 16, 1, 128, 1.25, List.of(member(1))))
                .hasMessageStartingWith("ring.version is 0 but must be 1 to ");
        assertThatThrownBy(() -> new RingRecord(1, 16, 1, 128, Double.NaN, List.of(member(1))))
                .hasMessage("ring.load_factor is NaN but must be 1.0 to 10.0.");
    }

    @Provide
    Arbitrary<RingRecord> records() {
        Arbitrary<List<Integer>> ids = Arbitraries.integers()
                .between(1, 65_535)
                .list()
                .uniqueElements()
                .ofMinSize(1)
                .ofMaxSize(9);
        Arbitrary<Double> loadFactor = Arbitraries.doubles().between(1, 10).ofScale(3);
        return ids.flatMap(nodes -> Combinators.combine(
                        Arbitraries.longs().between(1, 1L << 50),
                        Arbitraries.integers().between(1, 60),
                        Arbitraries.integers().between(1, nodes.size()),
                        Arbitraries.integers().between(1, 200),
                        loadFactor,
                        Arbitraries.of("", "a", "rack-2", "B.1_x").list().ofSize(nodes.size()),
                        Arbitraries.of(Layout.class))
                .as((version, partitions, replicas, virtualNodes, factor, zones, layout) -> new RingRecord(
                        version, partitions, replicas, virtualNodes, factor, layout, members(nodes, zones))));
    }

    private static List<Member> members(List<Integer> ids, List<String> zones) {
        return new ArrayList<>(IntStream.range(0, ids.size())
                .mapToObj(i -> new Member(
                        ids.get(i),
                        new HostPort(i % 2 == 0 ? "cache-" + i + ".example" : "fe80::" + i, 11211),
                        new HostPort("10.0.0." + i, 12211),
                        Optional.of(zones.get(i)).filter(zone -> !zone.isEmpty())))
                .toList());
    }

    @Test
    void theFormatsWithPartitionKeysNeverChange() {
        RingRecord spread = new RingRecord(258, 16, 1, 128, 1.25, List.of(member(5))).withPartitionKeys();
        Map.of(
                        "ring with partition keys",
                        spread,
                        "ring with partition keys and copysets",
                        spread.withLayout(Layout.COPYSETS))
                .forEach((name, ring) -> {
                    KeptBytes.assertKept(name, ring.encode());
                    assertThat(ClusterRecord.decode(KeptBytes.of(name)).ring()).isEqualTo(ring);
                });
    }

    /** Nodes of different releases compare this text. */
    @Test
    void partitionKeysGoFromThePrintedFileIntoTheHandshake() throws ConfigException {
        String text = THREE.withPartitionKeys().toToml(Settings.NONE.with(Schema.NAME, "shop"));
        assertThat(ConfigFile.parse(text, Path.of("shop.toml")).agreement(true))
                .containsEntry(
                        "cluster.partitions",
                        "16 with partition keys (all nodes need partition_keys = true, and release 1.0.0 or later)");
    }
}
