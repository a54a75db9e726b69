package io.ringleader.cli.kubernetes;

import io.ringleader.cli.kubernetes.Observed.Machine;
import io.ringleader.cli.kubernetes.Observed.Phase;
import io.ringleader.cli.kubernetes.Observed.Pod;
import io.ringleader.config.RingRecord;
import io.ringleader.ring.Ring;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses the zones of the ring.
 *
 * @param machines where the pod of each node is
 */
record ZoneChoice(Map<Integer, Machine> machines) {
    private static final int ZONES_MIN = 3;
    private static final int NAME_MAX_LENGTH = 64;

    /** What may fail and take the majority of a partition with it. The best case comes first. */
    private enum Risk {
        NONE,
        ZONE,
        MACHINE
    }

    /** Returns nothing until the pods of the nodes 1 to {@code nodes} have machines. */
    static Optional<ZoneChoice> of(int nodes, Observed seen) {
        Map<Integer, Machine> machines = new TreeMap<>();
        for (Pod pod : seen.pods()) {
            if (pod.node() <= nodes && pod.phase() != Phase.TERMINATING) {
                pod.machine().ifPresent(machine -> machines.put(pod.node(), machine));
            }
        }
        return machines.size() == nodes ? Optional.of(new ZoneChoice(machines)) : Optional.empty();
    }

    /** Returns the zone of the node's machine if the machines are in three zones, and otherwise its name. */
    Optional<String> zoneOf(int node) {
        String name =
                hasZones() ? machines.get(node).zone() : machines.get(node).name();
        String suffix = "-" + Integer.toHexString(name.hashCode());
        return Optional.of(
                name.length() <= NAME_MAX_LENGTH
                        ? name
                        : name.substring(0, NAME_MAX_LENGTH - suffix.length()) + suffix);
    }

    private boolean hasZones() {
        return zoneCount() >= ZONES_MIN;
    }

    /** Returns 0 if a machine has no zone. */
    private int zoneCount() {
        Set<String> zones = machines.values().stream().map(Machine::zone).collect(Collectors.toSet());
        return zones.contains("") ? 0 : zones.size();
    }

    /**
     * Only a safer ring justifies new zones. Suppose one of three machines is drained, and its pods return later: no ring
     * is safe meanwhile, so the ring stays.
     */
    boolean isSafer(RingRecord ring, RingRecord inForce) {
        return risk(ring).compareTo(risk(inForce)) < 0;
    }

    boolean survivesAnyMachine(RingRecord ring) {
        return risk(ring) != Risk.MACHINE;
    }

    /** @param hasOtherZones see {@link Observed} */
    Optional<String> warning(RingRecord ring, boolean hasOtherZones) {
        String danger = " holds a majority of a partition, so the cluster does not survive its failure. ";
        if (risk(ring) == Risk.MACHINE) {
            return Optional.of("One machine" + danger + "Spread the pods over more machines.");
        }
        return (hasOtherZones || zoneCount() > 1) && hasMajorityIn(ring.ring(), Machine::zone)
                ? Optional.of(
                        "One zone" + danger + "Spread the pods over three zones. See \"Zones\" in docs/kubernetes.md.")
                : Optional.empty();
    }

    private Risk risk(RingRecord record) {
        Ring ring = record.ring();
        if (hasMajorityIn(ring, Machine::name)) {
            return Risk.MACHINE;
        }
        return hasZones() && hasMajorityIn(ring, Machine::zone) ? Risk.ZONE : Risk.NONE;
    }

    private boolean hasMajorityIn(Ring ring, Function<Machine, String> place) {
        for (int partition = 0; partition < ring.partitions(); partition++) {
            List<String> places = ring.replicas(partition).stream()
                    .map(machines::get)
                    .map(place)
                    .toList();
            if (places.stream().anyMatch(each -> 2 * Collections.frequency(places, each) >= places.size())) {
                return true;
            }
        }
        return false;
    }
}
