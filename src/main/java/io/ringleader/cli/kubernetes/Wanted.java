package io.ringleader.cli.kubernetes;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.config.Schema;
import io.ringleader.store.command.Closure;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The values of the chart, except those for the pods, which are in the StatefulSet.
 *
 * @param checksum of all values. The StatefulSet has the same checksum if it comes from the same values
 * @param settings lines such as {@code cluster.reads = "local"}
 * @param allowsOutage whether the controller may begin a repartition
 * @param checked the configuration without zones, and with a placeholder for the secret; empty if it has mistakes
 */
record Wanted(
        Names names,
        String checksum,
        int nodes,
        String settings,
        boolean allowsOutage,
        Optional<ClusterConfig> checked,
        List<String> mistakes) {
    /** The Role of the chart names this many pods. */
    static final int NODES_MAX = 64;

    /** Checks the settings like {@code ringleader check}, and reads the users. */
    static Wanted check(Names names, String checksum, int nodes, String settings, boolean allowsOutage) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> names.member(id, Optional.empty()))
                .toList();
        try {
            ClusterConfig config =
                    ConfigFile.load(NodeFile.text(settings, "only for the check", 1, members), NodeFile.PATH);
            return new Wanted(names, checksum, nodes, settings, allowsOutage, Optional.of(config), List.of());
        } catch (ConfigException e) {
            List<String> mistakes = e.problems().stream()
                    .map(each -> each.key() + ": " + each.problem() + " " + each.remedy())
                    .toList();
            return new Wanted(names, checksum, nodes, settings, allowsOutage, Optional.empty(), mistakes);
        }
    }

    ClusterConfig config() {
        return checked.orElseThrow();
    }

    /** Returns the wanted partitions; empty if this ring has them. */
    Optional<Closure> otherPartitionsThan(RingRecord ring) {
        return ring.partitioning().equals(config().ringRecord().partitioning())
                ? Optional.empty()
                : Optional.of(new Closure(config().partitions(), config().get(Schema.PARTITION_KEYS)));
    }

    RingRecord firstRing(IntFunction<Optional<String>> zones) {
        return ring(config().ringRecord(), zones);
    }

    /** Returns the wanted ring with these zones of the nodes, but with the version and the partitions of the ring in force. */
    RingRecord ring(RingRecord inForce, IntFunction<Optional<String>> zones) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> names.member(id, zones.apply(id)))
                .toList();
        return config().with(Schema.PARTITIONS, (long) inForce.partitions())
                .with(Schema.PARTITION_KEYS, inForce.hasPartitionKeys())
                .ringRecord()
                .withFirstPartitions(inForce.firstPartitions())
                .withNodes(config().replicas(), members)
                .withVersion(inForce.version());
    }
}
