package io.ringleader.lab.script;

import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records when a cluster breaks a property of Figure 3 of the Raft paper, or answers a read with old data. Clients rely
 * on these properties. A mistake of a node does not always break one. For example, if a node votes twice in a term,
 * Election Safety is broken only when two nodes lead this term.
 *
 * <p>This class throws no exception, so a cluster with a broken property can go on. {@link ClusterChecks} throws at the
 * first mistake.
 */
public final class SafetyProperties implements NodeEvents {
    private enum Property {
        ELECTION_SAFETY("Election Safety", "§5.2", "at most one leader can be elected in a given term"),
        LEADER_APPEND_ONLY(
                "Leader Append-Only",
                "§5.3",
                "a leader never overwrites or deletes entries in its log; it only appends new entries"),
        LOG_MATCHING(
                "Log Matching",
                "§5.3",
                "if two logs contain an entry with the same index and term, then the logs are identical in all entries"
                        + " up through the given index"),
        LEADER_COMPLETENESS(
                "Leader Completeness",
                "§5.4",
                "if a log entry is committed in a given term, then that entry will be present in the logs of the leaders"
                        + " for all higher-numbered terms"),
        STATE_MACHINE_SAFETY(
                "State Machine Safety",
                "§5.4.3",
                "if a server has applied a log entry at a given index to its state machine, no other server will ever"
                        + " apply a different log entry for the same index"),
        LINEARIZABLE_READS(
                "Linearizable Reads", "§8", "a read sees everything that was committed before the read was asked for");

        private final String title;
        private final String section;
        private final String says;

        Property(String title, String section, String says) {
            this.title = title;
            this.section = section;
            this.says = says;
        }
    }

    /**
     * @param says the property in the words of the paper
     * @param damage what has broken the property. Empty if the property holds
     */
    public record State(String name, String section, String says, String damage) {
        public boolean holds() {
            return damage.isEmpty();
        }
    }

    /** @param text what has happened, for example {@code nodes 1 and 3 lead term 2} */
    public record Broken(String property, String section, String text) {}

    private record Position(long index, long term) {}

    /** A committed entry, and the term of the leader that committed it. */
    private record Committed(Entry entry, long inTerm) {}

    private record Applied(Entry entry, int by) {}

    /** The node that leads a term. */
    private static final class Leader {
        final int id;
        boolean hasRestarted;
        Position last = new Position(0, 0);
        /** The log of this leader has all committed entries up to this index. */
        long completeIndex;

        Leader(int id) {
            this.id = id;
        }
    }

    private final RaftCluster cluster;
    /** The broken properties in the order in which they broke, each with a description of the damage. */
    private final Map<Property, String> broken = new LinkedHashMap<>();

    private final Map<Long, Leader> leaderOfTerm = new HashMap<>();
    /** The lowest index at which the log of a node has changed since the last check. */
    private final Map<Integer, Long> changedFrom = new HashMap<>();

    private final Map<Position, Entry> created = new HashMap<>();
    private final Map<Position, Position> beforeEntry = new HashMap<>();
    /** The entries that leaders have committed. The entry with index 1 is at position 0. */
    private final List<Committed> committed = new ArrayList<>();
    /** For each index, the first entry that a node has applied there. */
    private final Map<Long, Applied> applied = new HashMap<>();

    private final Map<Long, Long> readMustSee = new HashMap<>();

    SafetyProperties(RaftCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns all properties, in the order of Figure 3. */
    public List<State> all() {
        return Arrays.stream(Property.values())
                .map(each -> new State(each.title, each.section, each.says, broken.getOrDefault(each, "")))
                .toList();
    }

    /** Returns the property that broke first. */
    public Optional<Broken> broken() {
        return broken.entrySet().stream()
                .findFirst()
                .map(first -> new Broken(first.getKey().title, first.getKey().section, first.getValue()));
    }

    /**
     * Returns the index up to which this log has only entries that leaders have committed. In a variant of Raft, the
     * commit index of the node may be higher.
     */
    public long committedPrefix(RaftNode node) {
        long prefix = node.base().index();
        for (Entry entry : node.entries()) {
            if (entry.index() > committedIndex() || !entry.equals(committed(entry.index()))) {
                break;
            }
            prefix = entry.index();
        }
        return prefix;
    }

    /**
     * Describes the first committed command that is in no log and in no snapshot. This loss breaks no property of Figure
     * 3 until the next leader is elected.
     */
    public Optional<String> lostCommand() {
        long kept =
                cluster.nodes().stream().mapToLong(this::committedPrefix).max().orElse(0);
        return committed.stream()
                .skip(kept)
                .map(Committed::entry)
                .filter(entry -> entry.type() == EntryType.COMMANDS)
                .filter(entry -> cluster.nodes().stream()
                        .noneMatch(node -> node.entries().contains(entry)))
                .findFirst()
                .map(SafetyProperties::text);
    }

    long committedIndex() {
        return committed.size();
    }

    Entry committed(long index) {
        return committed.get((int) index - 1).entry();
    }

    private void breaks(Property property, String text) {
        broken.putIfAbsent(property, text);
    }

    private static String text(Position position) {
        return position.index() + "@" + position.term();
    }

    /** For example, {@code 4@2 "hello"}. */
    private static String text(Entry entry) {
        String text = entry.index() + "@" + entry.term();
        boolean isCommand = entry.type() == EntryType.COMMANDS && entry.isInMemory();
        String payload = isCommand ? new String(entry.payload(), StandardCharsets.UTF_8) : text;
        return payload.equals(text) ? text : text + " \"" + payload + "\"";
    }

    /** Checks what has changed since the last call. */
    public void check() {
        for (RaftNode node : cluster.up()) {
            appendOnly(node);
            logMatching(node);
            recordCommits(node);
        }
        cluster.leaders().forEach(this::leaderCompleteness);
    }

    // ---- leaders

    @Override
    public void roleChanged(RaftNode node, Effects.RoleChange change) {
        if (change.role() == Role.LEADER) {
            Leader first = leaderOfTerm.computeIfAbsent(change.term(), term -> new Leader(node.id));
            if (first.id != node.id) {
                breaks(
                        Property.ELECTION_SAFETY,
                        "nodes " + first.id + " and " + node.id + " lead term " + change.term());
            }
        }
    }

    /**
     * Returns the {@link Leader} for this node if the node leads its current term, or has led it since its last start.
     */
    private Optional<Leader> leader(RaftNode node) {
        return Optional.ofNullable(leaderOfTerm.get(node.raft().term()))
                .filter(leader -> leader.id == node.id && !leader.hasRestarted);
    }

    private void appendOnly(RaftNode node) {
        if (node.isLeader()) {
            leader(node).ifPresent(leader -> {
                LogView log = node.log();
                if (leader.last.index() > log.base().index() && !log.has(leader.last.index(), leader.last.term())) {
                    breaks(
                            Property.LEADER_APPEND_ONLY,
                            "node " + node.id + " leads term " + node.raft().term() + " and has deleted its entry "
                                    + text(leader.last));
                }
                leader.last = new Position(log.lastIndex(), log.term(log.lastIndex()));
            });
        }
    }

    private void recordCommits(RaftNode node) {
        LogView log = node.log();
        long last = Math.min(node.raft().commitIndex(), log.lastIndex());
        if (last > committedIndex()
                && log.base().index() <= committedIndex()
                && leader(node).isPresent()) {
            for (long index = committedIndex() + 1; index <= last; index++) {
                committed.add(new Committed(log.entry(index), node.raft().term()));
            }
        }
    }

    private void leaderCompleteness(RaftNode node) {
        leader(node).ifPresent(leader -> {
            LogView log = node.log();
            for (long index = committedIndex();
                    index > Math.max(leader.completeIndex, log.base().index());
                    index--) {
                Committed known = committed.get((int) index - 1);
                if (known.inTerm() < node.raft().term()
                        && !log.has(index, known.entry().term())) {
                    breaks(
                            Property.LEADER_COMPLETENESS,
                            "node " + node.id + " leads term " + node.raft().term() + " without the entry "
                                    + text(known.entry()) + ", which was committed in term " + known.inTerm());
                }
            }
            leader.completeIndex = committedIndex();
        });
    }

    // ---- logs

    @Override
    public void started(RaftNode node) {
        leader(node).ifPresent(leader -> leader.hasRestarted = true);
        for (Entry entry : node.applied()) {
            // A snapshot has only committed entries, even if no leader of this run has committed them.
            if (entry.index() == committedIndex() + 1) {
                committed.add(new Committed(entry, entry.term()));
            }
            applied(node, entry);
        }
        changedFrom.put(node.id, node.log().firstIndex());
    }

    @Override
    public void written(RaftNode node, Durable durable) {
        if (durable instanceof Entry entry) {
            changedFrom.merge(node.id, entry.index(), Math::min);
        }
    }

    /**
     * Compares each new entry with the first entry of the same index and term in any log. Both must have the same
     * content, and must follow an entry of the same term. Then the two logs are equal up to this entry.
     */
    private void logMatching(RaftNode node) {
        Long from = changedFrom.remove(node.id);
        LogView log = node.log();
        if (from != null) {
            for (long index = Math.max(from, log.firstIndex()); index <= log.lastIndex(); index++) {
                matching(log.entry(index), new Position(index - 1, log.term(index - 1)));
            }
        }
    }

    private void matching(Entry entry, Position before) {
        Position position = new Position(entry.index(), entry.term());
        Entry first = created.putIfAbsent(position, entry);
        if (first != null && !first.equals(entry)) {
            breaks(Property.LOG_MATCHING, "the entry " + text(first) + " of one log is " + text(entry) + " in another");
        }
        Position known = beforeEntry.putIfAbsent(position, before);
        if (known != null && !known.equals(before)) {
            breaks(
                    Property.LOG_MATCHING,
                    "the entry " + text(entry) + " follows " + text(known) + " in one log, and " + text(before)
                            + " in another");
        }
    }

    // ---- state machines

    @Override
    public void applied(RaftNode node, Entry entry) {
        recordCommits(node);
        Applied first = applied.putIfAbsent(entry.index(), new Applied(entry, node.id));
        if (first != null && !first.entry().equals(entry)) {
            breaks(
                    Property.STATE_MACHINE_SAFETY,
                    "node " + first.by() + " has applied " + text(first.entry()) + ", and node " + node.id + " "
                            + text(entry));
        }
    }

    @Override
    public void restored(RaftNode node, SnapshotPoint snapshot) {
        node.applied().forEach(entry -> applied(node, entry));
    }

    /** A read must see the last committed command. Clients do not notice whether it also sees a later no-op. */
    @Override
    public void readAsked(RaftNode node, long readId) {
        long index = committedIndex();
        while (index > 0 && committed(index).type() != EntryType.COMMANDS) {
            index--;
        }
        readMustSee.put(readId, index);
    }

    @Override
    public void readServed(RaftNode node, Effects.Read read) {
        long mustSee = readMustSee.get(read.readId());
        if (node.appliedIndex() < mustSee) {
            breaks(
                    Property.LINEARIZABLE_READS,
                    "node " + node.id + " answers a read as of entry " + node.appliedIndex() + ", but the entry "
                            + text(committed(mustSee)) + " was committed before the read was asked for");
        }
    }
}
