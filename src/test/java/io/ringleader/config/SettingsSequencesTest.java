package io.ringleader.config;

import static io.ringleader.config.Schema.CACHE_KEEP;
import static io.ringleader.config.Schema.CACHE_PREFIXES;
import static io.ringleader.config.Schema.FLUSH_ONLY_CACHES;
import static io.ringleader.config.Schema.REFUSE_FLUSH_ALL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Visits all sequences of edits, restarts and applies on three nodes, until no sequence reaches a new state. The search is
 * breadth-first, so a failure shows a shortest sequence. A node reads its file only when it starts, so the step "restart with any
 * file" covers all edits.
 */
@Tag("long")
class SettingsSequencesTest {
    private static final int NODES = 3;
    private static final List<Setting<Boolean>> FLAGS = List.of(REFUSE_FLUSH_ALL, FLUSH_ONLY_CACHES);
    private static final Settings GOOD = FileSettings.wantedBy(Settings.NONE
            .with(CACHE_PREFIXES, List.of("app:"))
            .with(CACHE_KEEP, List.of("app:session:"))
            .with(FLUSH_ONLY_CACHES, true));
    private static final Map<String, Settings> FILES = Map.of(
            "good", GOOD,
            "plain", FileSettings.wantedBy(Settings.NONE),
            "keepsNothing", GOOD.with(CACHE_KEEP, List.of()),
            "keepsCarts", GOOD.with(CACHE_KEEP, List.of("app:cart:")),
            "keepsBoth", GOOD.with(CACHE_KEEP, List.of("app:session:", "app:cart:")),
            "cachesAll", GOOD.with(CACHE_PREFIXES, List.of("")),
            "flushesAll", GOOD.with(FLUSH_ONLY_CACHES, false),
            "refuses", GOOD.with(REFUSE_FLUSH_ALL, true),
            "mixed",
                    GOOD.with(REFUSE_FLUSH_ALL, true)
                            .with(CACHE_KEEP, List.of())
                            .with(Schema.REFUSED_SET_REMOVES, true));

    private record Value(Setting<?> setting, Object value) {}

    /** @param isLater whether the node has started after the last apply */
    private record Node(long process, String file, boolean isLater) {}

    /**
     * @param overruled the values that were in force, unprotected or in a running node at an apply, and that no apply has had since
     * @param unprotected the values that release 0.6.0 would have had in place of an added protection, since the last apply
     */
    private record State(
            ClusterSettings settings, List<Node> nodes, Set<Value> overruled, Set<Value> unprotected, String steps) {
        /** Leaves out the versions, the ids of processes, and the order of the nodes. */
        Object essence() {
            return List.of(
                    settings.values(),
                    settings.replaced().map(replaced -> Set.copyOf(replaced.checksums())),
                    overruled,
                    unprotected,
                    nodes.stream()
                            .map(node -> node.file
                                    + node.isLater
                                    + settings.startedBefore().contains(node.process))
                            .sorted()
                            .toList());
        }

        void require(boolean holds, String rule) {
            if (!holds) {
                throw new AssertionError(
                        "It is not true that " + rule + ": " + steps + ". In force: " + settings.values());
            }
        }
    }

    private long lastProcess = NODES;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "good keepsNothing keepsCarts",
                "good keepsCarts keepsBoth",
                "good keepsNothing keepsBoth",
                "good flushesAll refuses",
                "good cachesAll plain",
                "good mixed flushesAll"
            })
    void everySequenceOfEditsRestartsAndAppliesKeepsTheRule(String names) {
        List<String> files = List.of(names.split(" "));
        Queue<State> open = new ArrayDeque<>(
                files.stream().map(SettingsSequencesTest::founded).toList());
        Set<Object> seen = new HashSet<>();
        while (!open.isEmpty()) {
            State state = open.remove();
            if (seen.add(state.essence())) {
                for (String file : files) {
                    open.add(apply(state, file));
                    for (int node = 0; node < NODES; node++) {
                        open.add(restart(state, node, file));
                    }
                }
            }
        }
        assertThat(seen).hasSizeGreaterThan(100);
    }

    private static State founded(String file) {
        List<Node> nodes = LongStream.rangeClosed(1, NODES)
                .mapToObj(process -> new Node(process, file, true))
                .toList();
        return new State(
                ClusterSettings.founded(NodeStart.filesOf(starts(nodes))),
                nodes,
                Set.of(),
                Set.of(),
                "found with " + file);
    }

    private static State apply(State before, String file) {
        Set<Value> overruled = new HashSet<>(before.overruled);
        overruled.addAll(before.unprotected);
        overruled.addAll(valuesOf(before.settings.values()));
        before.nodes.forEach(node -> overruled.addAll(valuesOf(FILES.get(node.file))));
        overruled.removeAll(valuesOf(FILES.get(file)));
        List<NodeStart> starts = starts(before.nodes);
        State after = new State(
                before.settings.afterApply(FILES.get(file), starts).afterStarts(starts),
                before.nodes.stream()
                        .map(node -> new Node(node.process, node.file, false))
                        .toList(),
                overruled,
                Set.of(),
                before.steps + ", apply " + file);
        after.require(after.settings.values().equals(FILES.get(file)), "an apply puts its file into force");
        return after;
    }

    private State restart(State before, int node, String file) {
        List<Node> nodes = new ArrayList<>(before.nodes);
        nodes.set(node, new Node(++lastProcess, file, true));
        List<NodeStart> starts = starts(nodes);
        ClusterSettings next = before.settings.afterStarts(starts);
        Set<Value> unprotected = new HashSet<>(before.unprotected);
        unprotected.addAll(minus(
                valuesOf(before.settings.following(NodeStart.filesOf(starts)).values()), valuesOf(next.values())));
        State after = new State(
                next, nodes, before.overruled, unprotected, before.steps + ", restart " + (node + 1) + " with " + file);
        after.require(after.settings.afterStarts(starts).equals(after.settings), "the settings come to rest");
        if (nodes.stream().allMatch(Node::isLater)) {
            checkCompleteRollout(before.settings, after);
        } else {
            after.require(after.settings.equals(before.settings), "an apply holds until each node has restarted");
        }
        return after;
    }

    private static void checkCompleteRollout(ClusterSettings before, State after) {
        List<FileSettings> files = NodeStart.filesOf(starts(after.nodes));
        Set<Value> inAllFiles = valuesOf(files.get(0).values());
        Set<Value> protectedByAll = protectionsOf(files.get(0).values());
        for (FileSettings file : files) {
            inAllFiles.retainAll(valuesOf(file.values()));
            protectedByAll.retainAll(protectionsOf(file.values()));
        }
        Set<Value> values = valuesOf(after.settings.values());
        Set<Value> had = protectionsOf(before.values());
        Set<Value> has = protectionsOf(after.settings.values());
        Set<Value> gained = minus(has, had);
        Set<Value> lost = minus(had, has);

        after.require(has.containsAll(protectedByAll), "restarts may always add a protection");
        after.require(protectedByAll.containsAll(gained), "a new protection is in all files");
        for (Value changed : minus(values, valuesOf(before.values()))) {
            boolean onlyProtects = concern(gained, changed.setting) && !concern(lost, changed.setting);
            after.require(
                    onlyProtects || !after.overruled.contains(changed), "an overruled rollout only adds protections");
            after.require(onlyProtects || inAllFiles.contains(changed), "a new value is in all files");
        }
        if (inAllFiles.size() == values.size() && Collections.disjoint(inAllFiles, after.overruled)) {
            after.require(values.equals(inAllFiles), "a rollout that no apply has overruled comes into force");
        }
        if (gained.isEmpty()) {
            after.require(after.settings.equals(before.following(files)), "all else is as in release 0.6.0");
        }
    }

    private static List<NodeStart> starts(List<Node> nodes) {
        return nodes.stream()
                .map(node -> new NodeStart(node.process, new FileSettings(FILES.get(node.file))))
                .toList();
    }

    private static Set<Value> valuesOf(Settings settings) {
        return settings.written().stream()
                .map(setting -> new Value(setting, settings.get(setting)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static Set<Value> protectionsOf(Settings settings) {
        Set<Value> protections = new HashSet<>();
        FLAGS.stream().filter(settings::get).forEach(flag -> protections.add(new Value(flag, true)));
        settings.get(CACHE_KEEP).forEach(prefix -> protections.add(new Value(CACHE_KEEP, prefix)));
        return protections;
    }

    private static Set<Value> minus(Set<Value> all, Set<Value> removed) {
        return all.stream().filter(value -> !removed.contains(value)).collect(Collectors.toSet());
    }

    private static boolean concern(Set<Value> values, Setting<?> setting) {
        return values.stream().anyMatch(value -> value.setting.equals(setting));
    }
}
