package io.ringleader.cli.kubernetes;

import io.ringleader.cli.client.NodePoll;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.RingRecord;
import java.util.List;
import java.util.Optional;

/**
 * What Kubernetes and the nodes say.
 *
 * @param file empty until the controller has filled the Secret
 * @param pods the pods that exist, in the order of their nodes
 * @param poll has a report for each pod that the StatefulSet should have
 * @param hasOtherZones whether all pods are in one zone, although some machines are in another zone
 */
record Observed(StatefulSet set, Optional<NodeFile> file, List<Pod> pods, NodePoll poll, boolean hasOtherZones) {
    List<NodeReport> reports() {
        return poll.reports();
    }

    /**
     * @param version the {@code resourceVersion}
     * @param checksum see {@link Wanted}
     * @param size how many pods there should be
     * @param existing how many pods there are
     * @param fileRevision new pods are marked with this revision of the {@link NodeFile}
     * @param podRevision the name of the present template for pods; empty until Kubernetes has noticed the last change
     * @param memoryBytes the limit for new pods
     */
    record StatefulSet(
            String version,
            String checksum,
            int size,
            int existing,
            long fileRevision,
            String podRevision,
            long memoryBytes) {}

    /**
     * @param version the {@code resourceVersion}
     * @param revision the name of the template from which the pod was made
     * @param isRestarting whether a process of this pod has ended, and the next process may well succeed
     * @param ip empty if the pod has no address yet
     * @param machine empty if the pod is not scheduled
     */
    record Pod(
            int node,
            String uid,
            String version,
            String revision,
            Phase phase,
            boolean isRestarting,
            String ip,
            Optional<Machine> machine,
            long memoryBytes) {}

    enum Phase {
        /** No process runs. */
        WAITING,
        /** The process runs, but has not passed its startup probe. */
        STARTING,
        UNREADY,
        READY,
        TERMINATING
    }

    /** @param zone empty if the machine has no such label */
    record Machine(String name, String zone) {}

    Optional<Pod> pod(int node) {
        return pods.stream().filter(pod -> pod.node() == node).findFirst();
    }

    /** Returns the report of the node if it has answered. */
    Optional<NodeReport> answer(int node) {
        return reports().stream()
                .filter(report -> report.id() == node && report.isUp())
                .findFirst();
    }

    boolean serves(int node) {
        return answer(node)
                .filter(report -> report.ring().isPresent() && !report.general().sendsClientsAway())
                .isPresent();
    }

    /** Returns the ring in force; empty if no node has told it. */
    Optional<RingRecord> ring() {
        return NodeReport.ringOf(reports());
    }

    List<Pod> outdated() {
        return pods.stream()
                .filter(pod -> !pod.revision().equals(set.podRevision()))
                .toList();
    }
}
