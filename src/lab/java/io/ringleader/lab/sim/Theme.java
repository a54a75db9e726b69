package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.workload.Workload;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A few faults and workloads that belong together. A storm with a theme has these faults at high rates. */
enum Theme {
    /** Any kinds of faults, at any rates. */
    ANYTHING(List.of()),
    TRANSACTIONS(
            List.of(Workload.BANK, Workload.LISTS, Workload.WHOLE_TRANSACTIONS, Workload.OWN_KEYS),
            "process killed",
            "pause that begins at the client loop",
            "machine asleep",
            "cut",
            "node cut off",
            "clogged link",
            "leadership transfer"),
    CLOCKS(
            List.of(Workload.LIFETIMES, Workload.BACKUPS),
            "wall clock jumps",
            "power loss that sets the wall clock wrong",
            "restart",
            "process killed",
            "leadership transfer"),
    CRASHES(
            List.of(Workload.HISTORY, Workload.OWN_KEYS),
            "power loss",
            "power loss at a write or in recovery",
            "restart",
            "failed sync",
            "full disk",
            "snapshot now",
            "files deleted",
            "damage of what is durable"),
    /** Most nodes have no replica, so a {@link SecondProcess} lives on. Commands wait for longer than it lives. */
    SECOND_PROCESSES(
            List.of(Workload.BANK, Workload.LISTS, Workload.WHOLE_TRANSACTIONS, Workload.OWN_KEYS),
            "second process while the node hears nothing",
            "second process while the node hears nothing",
            "connection reset"),
    /** Most of these runs have five replicas, so two disks may stay broken. */
    DISKS(
            List.of(),
            "hanging disk",
            "hanging disk",
            "full disk",
            "slow syncs",
            "restart with a long log to read",
            "leadership transfer"),
    /** Clients fill a small real heap. */
    MEMORY(List.of(), "store loop stands still", "hanging disk", "restart with a long log to read", "node cut off"),
    /** Faults last for minutes. In short runs, a single node or a tiny cluster works for minutes. */
    LEAKS(
            List.of(),
            "hanging disk",
            "hanging disk",
            "store loop stands still",
            "store loop stands still",
            "cut in one direction",
            "process killed"),
    /** The cluster begins with one node or one replica, grows, and its machines are reverted to the time before. */
    GROWTH(List.of());

    /** A run has at least one of these workloads, unless the list is empty. */
    final List<Workload> workloads;

    final List<Fault> faults;

    Theme(List<Workload> workloads, String... faults) {
        this.workloads = workloads;
        this.faults = Stream.of(faults).map(Faults::named).toList();
    }

    static Theme draw(Random random, boolean isShort) {
        if (random.nextInt(isShort ? 25 : 10) == 0) {
            return GROWTH;
        }
        if (isShort && random.nextInt(10) == 0) {
            return LEAKS;
        }
        return isShort
                ? pick(random, ANYTHING, ANYTHING, ANYTHING, ANYTHING, TRANSACTIONS, CLOCKS, CRASHES, SECOND_PROCESSES)
                : pick(random, ANYTHING, ANYTHING, ANYTHING, TRANSACTIONS, CLOCKS, DISKS, DISKS, MEMORY, LEAKS, LEAKS);
    }
}
