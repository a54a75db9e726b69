package io.ringleader.cli.kubernetes;

import io.ringleader.cli.admin.ClusterFacts;
import io.ringleader.cli.admin.ClusterReport;
import io.ringleader.cli.admin.Moves;
import io.ringleader.cli.admin.RingChange;
import io.ringleader.cli.admin.SettingsChange;
import io.ringleader.cli.admin.UpgradeAdvice;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.PlacementRepair;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.cli.kubernetes.Observed.Phase;
import io.ringleader.cli.kubernetes.Observed.Pod;
import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.config.Settings;
import io.ringleader.store.command.Closure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the next step of the controller. This is a pure function of what is wanted and what is observed. */
record NextStep(Wanted wanted, Observed seen) {
    Action choose() {
        Action step = seen.file()
                .flatMap(file -> seen.ring().flatMap(ring -> finishRepartition(file, ring)))
                .orElseGet(this::followValues);
        return step instanceof Action.Wait wait ? namingSparedPods(wait) : step;
    }

    private Action namingSparedPods(Action.Wait wait) {
        List<String> spared = outdatedAndDown()
                .filter(this::isSpared)
                .map(pod -> wanted.names().pod(pod.node()))
                .toList();
        return spared.isEmpty() || seen.set().podRevision().isEmpty()
                ? wait
                : new Action.Wait(wait.reason() + " The outdated pods " + spared
                        + " stay, because a majority may need them. See \"Kubernetes\" in docs/limits.md.");
    }

    /**
     * A begun repartition comes first, even if the values are now wrong, because the partitions stay closed until its end. The file changes
     * last. Suppose a node is down while its peers switch: it could not start with the new file.
     */
    private Optional<Action> finishRepartition(NodeFile file, RingRecord ring) {
        Optional<Closure> unfinished = RepartitionState.unfinished(
                seen.reports().stream().filter(report -> ring.has(report.id())).toList());
        boolean isFileOld = ring.descendsFrom(file.ring())
                && file.ring().partitioningMistake(ring).isPresent();
        if (unfinished.isEmpty() && !isFileOld) {
            return Optional.empty();
        }
        List<Integer> members = file.ring().nodeIds().stream().filter(ring::has).toList();
        if (members.stream().allMatch(node -> seen.answer(node).isPresent())) {
            return Optional.of(
                    unfinished.isPresent()
                            ? new Action.RaisePartitions(unfinished.get())
                            : new Action.WriteFile(file.withPartitionsOf(ring)));
        }
        return providePods(Math.max(seen.set().size(), file.ring().nodes().size()), file.revision())
                .or(() -> Optional.of(
                        new Action.Wait("The new partitions need all nodes. " + String.join(" ", absences(members)))));
    }

    private Action followValues() {
        if (!seen.set().checksum().equals(wanted.checksum())) {
            return new Action.Wait(
                    "The StatefulSet has other values than this controller. If this lasts, Kubernetes has"
                            + " refused the StatefulSet. For example, the size and class of the storage are fixed.");
        }
        return new Objections(wanted, seen)
                .first()
                .map(reason -> restorePods().orElse(new Action.Refuse(reason)))
                .orElseGet(() -> seen.file().map(this::maintain).orElseGet(this::install));
    }

    /** Undoes {@code kubectl scale} even while the values are refused. */
    private Optional<Action> restorePods() {
        int size = podsToKeep();
        return seen.file()
                .filter(file -> size > seen.set().size())
                .map(file -> new Action.SetPods(size, file.revision()));
    }

    /**
     * Keeps all nodes of the file while a partition moves or has no leader. Suppose a ring of three is in force, but nodes
     * 4 and 5 still vote: if {@code kubectl scale} ends their pods, only the file remembers them.
     */
    private int podsToKeep() {
        boolean isSettled = seen.ring()
                .filter(ring ->
                        Moves.of(ring.ring(), seen.reports()).unsettled().isEmpty())
                .isPresent();
        int listed = seen.file().map(file -> file.ring().nodes().size()).orElse(0);
        return Math.max(seen.set().size(), isSettled ? 0 : listed);
    }

    /** The pods wait for their file, so the first ring can have the zones of their machines. */
    private Action install() {
        return providePods(wanted.nodes(), NodeFile.FIRST_REVISION)
                .or(() -> ZoneChoice.of(wanted.nodes(), seen)
                        .map(zones -> new Action.WriteFile(NodeFile.first(wanted, wanted.firstRing(zones::zoneOf)))))
                .orElseGet(() -> new Action.Wait("Not all pods have a machine yet."));
    }

    private Action maintain(NodeFile file) {
        RingRecord listed = seen.ring().map(this::withAllPods).orElse(file.ring());
        NodeFile next = file.with(wanted, listed);
        Action silence = new Action.Wait("No node knows the ring. " + String.join(" ", absences(listed.nodeIds())));
        if (listed.nodes().size() < wanted.config().replicas()) {
            return silence; // no node would start with this file
        } else if (!next.equals(file)) {
            return new Action.WriteFile(next);
        }
        // Without a ring, nobody knows which pods are spare.
        int size = Math.max(
                listed.nodes().size(), seen.ring().isEmpty() ? seen.set().size() : 0);
        return providePods(size, file.revision())
                .or(() -> seen.ring().map(this::change))
                .orElse(silence);
    }

    /** Adds the nodes that will join the ring, and the nodes that have left it but keep their pod. */
    private RingRecord withAllPods(RingRecord ring) {
        int present = Math.min(podsToKeep(), Wanted.NODES_MAX);
        int size = Math.max(Collections.max(ring.nodeIds()), Math.max(wanted.nodes(), present));
        List<Member> all = IntStream.rangeClosed(1, size)
                .mapToObj(node -> wanted.names().member(node, zoneIn(ring, node)))
                .toList();
        return all.equals(ring.nodes())
                ? ring
                : ring.withNodes(ring.replicas(), all).withVersion(ring.version() + 1);
    }

    private static Optional<String> zoneIn(RingRecord ring, int node) {
        return ring.nodes().stream()
                .filter(member -> member.id() == node)
                .findFirst()
                .flatMap(Member::zone);
    }

    /** Also replaces the outdated pods that cannot start, so that corrected values heal a broken rollout. */
    private Optional<Action> providePods(int size, long fileRevision) {
        if (seen.set().size() != size || seen.set().fileRevision() != fileRevision) {
            return Optional.of(new Action.SetPods(size, fileRevision));
        } else if (seen.set().podRevision().isEmpty()) {
            return Optional.of(new Action.Wait("Kubernetes has not noticed the change of the StatefulSet yet."));
        }
        return outdatedAndDown().filter(pod -> !isSpared(pod)).findFirst().map(Action.Delete::new);
    }

    /**
     * The probe alone does not decide. Suppose a node still copies one partition: other partitions may need its vote. Silence
     * proves nothing either, because the node may only be slow. A pod that crashes is WAITING between its tries.
     */
    private Stream<Pod> outdatedAndDown() {
        return seen.outdated().stream()
                .filter(pod -> pod.phase() == Phase.WAITING
                        || (pod.phase() == Phase.STARTING
                                && seen.answer(pod.node()).isPresent()))
                .filter(pod -> !seen.serves(pod.node()));
    }

    /**
     * A pod that may serve soon stays while a majority may need it. Suppose a rollout is stuck at its first pod, and the process
     * of a second pod dies: the process would restart, but a new pod would be stuck, too. A running node may only lack its peers.
     */
    private boolean isSpared(Pod pod) {
        boolean mayServeSoon = pod.isRestarting()
                || (pod.phase() == Phase.STARTING && !seen.reports().stream().allMatch(NodeReport::isUp));
        return mayServeSoon && !allOthersServe(pod);
    }

    private boolean allOthersServe(Pod pod) {
        return IntStream.rangeClosed(1, seen.set().size())
                .allMatch(node -> node == pod.node() || (isReady(node) && seen.serves(node)));
    }

    private Action change(RingRecord ring) {
        List<String> absences = absences(wanted.config().ringRecord().nodeIds());
        Optional<ZoneChoice> zones = ZoneChoice.of(wanted.nodes(), seen);
        if (!absences.isEmpty() || zones.isEmpty()) {
            return new Action.Wait("Not all nodes are up. " + String.join(" ", absences));
        }
        RingRecord next = wanted.ring(ring, zones.get()::zoneOf).withVersion(ring.version() + 1);
        Optional<RingRecord> repaired = PlacementRepair.automatic(ring, seen.reports());
        if (repaired.isPresent() && haveAllSnapshots() && awaitReplicas(ring).isEmpty()) {
            return apply(ring, repaired.get()); // with more nodes, the repair would move replicas
        } else if (isUnsafeShrink(ring, next)) {
            return new Action.Refuse("With " + wanted.nodes() + " nodes, one machine would hold a majority of a"
                    + " partition. Keep " + ring.nodes().size() + " nodes, and first spread the pods "
                    + wanted.names().pod(1) + " to " + wanted.names().pod(wanted.nodes())
                    + " over more machines. See \"Zones\" in docs/kubernetes.md.");
        } else if (!wanted.ring(ring, node -> zoneIn(ring, node)).equals(ring)) {
            // This step does not wait for the replicas, so the user can cancel a change, or remove a dead node. If the
            // ring does not fit, the new pods may have the memory for it.
            Action apply = apply(ring, next);
            return apply instanceof Action.ApplyRing
                    ? apply
                    : awaitReplicas(ring).or(this::replacePod).orElse(apply);
        }
        // More partitions may need the new pods. New zones come last, because each replaced pod may move.
        return awaitReplicas(ring)
                .or(this::removeSparePods)
                .or(this::replacePod)
                .or(this::applySettings)
                .or(() -> repaired.map(
                        _ -> new Action.Wait("The nodes are writing the snapshots of their new partitions.")))
                .or(() -> wanted.otherPartitionsThan(ring).map(Action.RaisePartitions::new))
                .orElseGet(() -> zones.get().isSafer(next, ring)
                        ? apply(ring, next)
                        : new Action.Done(ring, warning(ring, zones.get())));
    }

    private Optional<String> warning(RingRecord ring, ZoneChoice zones) {
        return zones.warning(ring, seen.hasOtherZones())
                .or(() -> PlacementRepair.of(ring)
                        .filter(repair -> repair.moves() > 0)
                        .map(PlacementRepair::advice));
    }

    private boolean haveAllSnapshots() {
        return seen.reports().stream().allMatch(node -> node.general().missingSnapshots() == 0);
    }

    /** A ring with a dead node is not safe either, so such a node may always be removed. */
    private boolean isUnsafeShrink(RingRecord ring, RingRecord next) {
        int last = Collections.max(ring.nodeIds());
        return last > wanted.nodes()
                && ring.nodeIds().stream().allMatch(node -> seen.serves(node) || isReady(node))
                && ZoneChoice.of(last, seen)
                        .filter(zones -> zones.survivesAnyMachine(ring) && !zones.survivesAnyMachine(next))
                        .isPresent();
    }

    private boolean isReady(int node) {
        return seen.pod(node).filter(pod -> pod.phase() == Phase.READY).isPresent();
    }

    private Action apply(RingRecord ring, RingRecord next) {
        List<String> problems = RingChange.of(ring, next, seen.reports()).problems();
        return problems.isEmpty() ? new Action.ApplyRing(next) : new Action.Refuse(String.join(" ", problems));
    }

    /** Returns a sentence for each of these nodes that does not answer, or will stop soon. */
    private List<String> absences(List<Integer> nodes) {
        List<String> absences = new ArrayList<>();
        for (NodeReport report : seen.reports()) {
            seen.pod(report.id())
                    .filter(pod -> pod.phase() == Phase.TERMINATING)
                    .map(pod -> "it is terminating")
                    .or(report::problem)
                    .filter(problem -> nodes.contains(report.id()))
                    .ifPresent(problem -> absences.add(wanted.names().pod(report.id()) + ": " + problem + "."));
        }
        return absences;
    }

    /** Waits until {@code ringleader status --upgrade} would let a node stop, and Kubernetes agrees. */
    private Optional<Action> awaitReplicas(RingRecord ring) {
        List<NodeReport> reports = seen.reports().stream()
                .filter(report -> ring.has(report.id()) || seen.serves(report.id()))
                .toList();
        List<String> reasons = new ArrayList<>();
        for (NodeReport report : reports) {
            String name = wanted.names().pod(report.id());
            report.diskTrouble().ifPresent(trouble -> reasons.add(name + ": " + trouble + "."));
            if (ring.has(report.id()) && !isReady(report.id())) {
                reasons.add(name + " is not ready.");
            }
        }
        ClusterFacts facts = new ClusterReport(seen.poll().next(reports), Optional.empty()).facts(Optional.empty());
        if (!UpgradeAdvice.obstacles(facts, "the new image").isEmpty()) {
            reasons.add(
                    facts.moving().isEmpty()
                            ? "Not all replicas are healthy and in step. \"ringleader status\" says more."
                            : facts.moving().size() + " partitions are moving.");
        }
        return reasons.isEmpty() ? Optional.empty() : Optional.of(new Action.Wait(String.join(" ", reasons)));
    }

    /** The disks of these pods stay. */
    private Optional<Action> removeSparePods() {
        if (seen.set().size() > wanted.nodes()) {
            return Optional.of(new Action.SetPods(wanted.nodes(), seen.set().fileRevision()));
        }
        return seen.set().existing() > wanted.nodes()
                ? Optional.of(new Action.Wait("The spare pods are terminating."))
                : Optional.empty();
    }

    private Optional<Action> replacePod() {
        return seen.outdated().stream().max(Comparator.comparingInt(Pod::node)).map(Action.Evict::new);
    }

    private Optional<Action> applySettings() {
        Settings settings = wanted.config().settings();
        SettingsChange change = new SettingsChange(seen.reports());
        if (change.changesValues(settings)) {
            return change.orderFor(settings).map(order -> new Action.ApplySettings(order, change.describe(settings)));
        }
        return change.hasArrived(settings) && !change.isInTransition()
                ? Optional.empty()
                : Optional.of(new Action.Wait("The settings have not reached all nodes yet."));
    }
}
