package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.NextFiles;
import io.ringleader.store.command.CommandBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** Remembers all entries that the leaders of one group have created, and which of these entries are committed. */
final class Ledger {
    private record Position(long index, long term) {}

    /** An entry as its leader created it, and the term of the entry before it. */
    private record Created(EntryType type, long crc, long termBefore) {}

    /**
     * @param term the term of the entry
     * @param knownInTerm the term in which a node first counted the entry as committed; it may be higher than
     *     {@code term}
     */
    private record Committed(long term, long knownInTerm) {}

    private record Batch(long incarnation, long sequence) {}

    private final int partition;
    private final Coverage coverage;
    private final Map<Position, Created> created = new HashMap<>();
    /** The committed entries. The entry with index 1 is at position 0. */
    private final List<Committed> committed = new ArrayList<>();

    private final Map<Integer, Batch> lastBatches = new HashMap<>();
    private final CRC32C crc = new CRC32C();

    /** Whether a repartition has made the group. Then its first voters begin with a snapshot. */
    final boolean isChild;

    Ledger(int partition, boolean isChild, Coverage coverage) {
        this.isChild = isChild;
        this.partition = partition;
        this.coverage = coverage;
        if (isChild) {
            committed.add(new Committed(NextFiles.FIRST.term(), NextFiles.FIRST.term()));
        }
    }

    /** Fails the run if {@code holds} is false. The message is created only then, because checks run very often. */
    void require(boolean holds, String property, Supplier<String> what) {
        if (!holds) {
            throw new SimulationFailure(property + " is broken in partition " + partition + ": " + what.get());
        }
    }

    long committedIndex() {
        return committed.size();
    }

    long committedTerm(long index) {
        return committed.get((int) index - 1).term();
    }

    long knownInTerm(long index) {
        return committed.get((int) index - 1).knownInTerm();
    }

    /**
     * Checks Log Matching (§5.3 of the Raft paper) for one entry in the log of a node. The entry must be equal to the
     * entry that the leader of its term created at this index. And the previous entry must have the same term as in the
     * log of that leader. By induction, both logs are then equal up to this entry.
     *
     * <p>The first node that has the entry must be the leader of its term. So this check also finds an entry that has
     * come from another group by mistake, because no leader of this group has created it.
     *
     * @param termBefore the term of the previous entry in the log of the node
     * @param asItsLeader whether the node is the leader of the term of the entry
     */
    void holds(int node, Entry entry, long termBefore, boolean asItsLeader) {
        Created known = created.get(new Position(entry.index(), entry.term()));
        // The payload of an old entry may be only on disk. Then this method does not compare it, because the node
        // itself checks the payload when it reads the entry.
        long crcSeen = entry.isInMemory() || known == null ? crcOf(entry) : known.crc();
        Created seen = new Created(entry.type(), crcSeen, termBefore);
        if (known == null) {
            require(asItsLeader, "Log Matching", () -> "node " + node + " has " + entry + ", which no leader created");
            created.put(new Position(entry.index(), entry.term()), seen);
        } else if (!known.equals(seen)) {
            require(
                    false,
                    "Log Matching",
                    () -> "node " + node + " has " + entry + " as " + seen + ", its leader " + known);
        }
    }

    private long crcOf(Entry entry) {
        crc.reset();
        crc.update(entry.bytes(), entry.offset(), entry.length());
        return crc.getValue();
    }

    /**
     * Checks State Machine Safety: all nodes commit the same entry at an index (§5.4.3 of the Raft paper). Returns
     * whether this node is the first node that commits the entry.
     */
    boolean commit(int node, Entry entry, long term) {
        if (entry.index() <= committedIndex()) {
            require(
                    committedTerm(entry.index()) == entry.term(),
                    "State Machine Safety",
                    () -> "node " + node + " commits " + entry + ", but committed is the entry of term "
                            + committedTerm(entry.index()));
            return false;
        }
        require(
                entry.index() == committedIndex() + 1,
                "State Machine Safety",
                () -> "node " + node + " commits " + entry + " after " + committedIndex());
        committed.add(new Committed(entry.term(), term));
        sawBatch(entry);
        return true;
    }

    private void sawBatch(Entry entry) {
        if (entry.type() != EntryType.COMMANDS
                || !entry.isInMemory()
                || CommandBatch.channelId(entry.bytes(), entry.offset()) == 0) {
            return;
        }
        Batch batch = new Batch(
                CommandBatch.incarnation(entry.bytes(), entry.offset()),
                CommandBatch.sequence(entry.bytes(), entry.offset()));
        if (batch.equals(lastBatches.put(CommandBatch.channelId(entry.bytes(), entry.offset()), batch))) {
            coverage.saw(Sight.BATCH_REPEATED);
        }
    }

    /** Checks that a snapshot contains only committed entries. */
    void requireCommitted(int node, SnapshotPoint point) {
        require(
                point.index() <= committedIndex()
                        && (point.index() == 0 || committedTerm(point.index()) == point.term()),
                "State Machine Safety",
                () -> "node " + node + " has a snapshot at " + point + ", but " + committedIndex() + " are committed");
    }

    /**
     * Changes the log as a node does when it installs a snapshot: keeps the entries after the snapshot only if the log
     * has the last entry of the snapshot (Figure 13 of the Raft paper, steps 6 and 7).
     */
    void install(LogTerms log, SnapshotPoint point) {
        if (point.index() > 0 && log.term(point.index()) != point.term()) {
            log.truncateFrom(1);
            for (long index = 1; index <= point.index(); index++) {
                log.append(committedTerm(index));
            }
        }
    }
}
