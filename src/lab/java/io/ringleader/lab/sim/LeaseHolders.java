package io.ringleader.lab.sim;

import io.ringleader.lab.sim.check.LogTerms;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.Step;
import io.ringleader.raft.StepObserver;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks after each step of a replica that each holder of a read lease has every committed entry of the partition.
 * Clients would notice a missing entry only if they happened to read its key at that moment.
 */
final class LeaseHolders {
    private record Replica(Machine machine, VirtualProcess process, Raft raft) {}

    private static final class Group {
        SnapshotPoint committed = SnapshotPoint.NONE;
        /** By node. */
        final Map<Integer, Replica> replicas = new TreeMap<>();
    }

    private final Map<Integer, Group> groups = new HashMap<>();

    StepObserver of(Machine machine, int partition) {
        Group group = groups.computeIfAbsent(partition, _ -> new Group());
        return new StepObserver() {
            @Override
            public void started(Raft raft, Effects pending) {
                group.replicas.put(machine.id, new Replica(machine, machine.process, raft));
            }

            @Override
            public void took(Raft raft, Step step, Effects pending) {
                if (raft.commitIndex() > group.committed.index()) {
                    group.committed = new SnapshotPoint(raft.commitIndex(), LogTerms.at(raft, raft.commitIndex()));
                }
                group.replicas.values().forEach(replica -> check(replica, partition, group.committed));
            }
        };
    }

    private static void check(Replica replica, int partition, SnapshotPoint committed) {
        Machine machine = replica.machine();
        Raft raft = replica.raft();
        boolean hasEntry = committed.index() <= raft.commitIndex()
                || (committed.index() <= raft.lastIndex() && LogTerms.at(raft, committed.index()) == committed.term());
        if (!hasEntry
                && replica.process().isAlive()
                && machine.node != null
                && machine.node.probe().holdsReadLease(partition)) {
            throw new SimulationFailure("Read leases are broken in partition " + partition + ": entry "
                    + committed.index() + " is committed, but the holder on node " + machine.id + " does not have it");
        }
    }
}
