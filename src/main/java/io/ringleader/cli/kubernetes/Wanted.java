package io.ringleader.cli.kubernetes;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The values of the chart, except those for the pods, which are in the StatefulSet.
 *
 * @param checksum of all values. The StatefulSet has the same checksum if it comes from the same values
 * @param settings lines such as {@code cluster.reads = "local"}
 * @param checked the configuration without zones, and with a placeholder for the secret; empty if it has mistakes
 */
record Wanted(
        Names names,
        String checksum,
        int nodes,
        String settings,
        Optional<ClusterConfig> checked,
        List<String> mistakes) {
    /** The Role of the chart names this many pods. */
    static final int NODES_MAX = 64;

    /** Checks the settings like {@code ringleader check}, and reads the users. */
    static Wanted check(Names names, String checksum, int nodes, String settings) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> names.member(id, Optional.empty()))
                .toList();
        try {
            ClusterConfig config = ConfigFile.load(
                    NodeFile.text(settings, "only for the check", 1, members, names.hasIpv6()), NodeFile.PATH);
            return new Wanted(names, checksum, nodes, settings, Optional.of(config), List.of());
        } catch (ConfigException e) {
            List<String> mistakes = e.problems().stream()
                    .map(each -> each.key() + ": " + each.problem() + " " + each.remedy())
                    .toList();
            return new Wanted(names, checksum, nodes, settings, Optional.empty(), mistakes);
        }
    }

    ClusterConfig config() {
        return checked.orElseThrow();
    }

    /** Returns the wanted ring, with this version and these zones of the nodes. */
    RingRecord ring(long version, IntFunction<Optional<String>> zones) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> names.member(id, zones.apply(id)))
                .toList();
        return config().ringRecord().withNodes(config().replicas(), members).withVersion(version);
    }
}
