package io.ringleader.cli.client;

import io.ringleader.config.RingRecord;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides for all commands how long they wait for silent nodes, which may only be overloaded. While a command lacks the reports
 * that it needs, it asks again with twice the timeout, for about 15 s in all. No command waits for a node that refuses the connection.
 */
public enum Patience {
    /** The command needs the ring from any node. */
    FOR_THE_RING,
    /** The command needs a majority of each partition. So one frozen node of three delays it only by the first timeout. */
    FOR_QUORUMS,
    /** The command would decide differently if a silent node were up. */
    FOR_EACH_NODE;

    private static final int FIRST_MILLIS = 2_000;
    private static final int LAST_MILLIS = 8_000;

    /** A node that was frozen closes all connections for a second, see {@code StopDetector}. */
    private static final long THAW_MILLIS = 1_200;

    /** Asks some nodes once. */
    public interface Question {
        List<NodeReport> ask(int timeoutMillis) throws InterruptedException;
    }

    /** Returns the reports in the order of the targets, see {@link NodeTarget#ask}. */
    public List<NodeReport> ask(List<NodeTarget> targets, Members members) throws InterruptedException {
        return ask(millis -> NodeTarget.ask(targets, members.login(), millis), FIRST_MILLIS, members.outside());
    }

    /**
     * Asks in a loop. If the last round already lacked a report, this round asks only once, and does not repeat the note.
     *
     * @param last the reports of the last round; empty in the first round
     */
    public List<NodeReport> askAgain(List<NodeReport> last, List<NodeTarget> targets, Members members)
            throws InterruptedException {
        return !last.isEmpty() && !suffice(last)
                ? askPastThaw(
                        millis -> NodeTarget.ask(targets, members.login(), millis), LAST_MILLIS, members.outside())
                : ask(targets, members);
    }

    public List<NodeReport> ask(Question question, int firstMillis, Outside outside) throws InterruptedException {
        List<NodeReport> reports = askPastThaw(question, firstMillis, outside);
        if (missesSilentNode(reports)) {
            outside.say("Waiting for an answer from "
                    + reports.stream()
                            .filter(NodeReport::isSilent)
                            .map(NodeReport::name)
                            .collect(Collectors.joining(", "))
                    + ", for up to 15 s.");
        }
        for (int millis = 2 * firstMillis; millis <= LAST_MILLIS && missesSilentNode(reports); millis *= 2) {
            reports = askPastThaw(question, millis, outside);
        }
        return reports;
    }

    private List<NodeReport> askPastThaw(Question question, int millis, Outside outside) throws InterruptedException {
        List<NodeReport> reports = question.ask(millis);
        if (reports.stream().noneMatch(NodeReport::hasClosedConnection) || suffice(reports)) {
            return reports;
        }
        outside.sleep(THAW_MILLIS);
        return question.ask(millis);
    }

    /** Returns whether the command lacks a report that a silent node may still send. */
    public boolean missesSilentNode(List<NodeReport> reports) {
        return reports.stream().anyMatch(NodeReport::isSilent) && !suffice(reports);
    }

    private boolean suffice(List<NodeReport> reports) {
        Optional<RingRecord> ring = NodeReport.ringOf(reports);
        return switch (this) {
            case FOR_THE_RING -> ring.isPresent();
            case FOR_QUORUMS -> ring.isPresent() && hasQuorums(ring.get(), reports);
            case FOR_EACH_NODE -> reports.stream().allMatch(NodeReport::isUp);
        };
    }

    /** A node that was not asked does not count as down. An unknown address without an answer may belong to any such node. */
    private static boolean hasQuorums(RingRecord record, List<NodeReport> reports) {
        Map<Integer, Boolean> isUp = reports.stream()
                .collect(Collectors.toMap(node -> node.idIn(record), NodeReport::isUp, Boolean::logicalOr));
        long unknown = reports.stream().filter(node -> node.idIn(record) == 0).count();
        Ring ring = record.ring();
        return IntStream.range(0, ring.partitions()).mapToObj(ring::replicas).allMatch(nodes -> {
            long up = nodes.stream().filter(id -> isUp.getOrDefault(id, false)).count();
            long unasked = nodes.stream().filter(id -> !isUp.containsKey(id)).count();
            return 2 * (up + Math.max(0, unasked - unknown)) > nodes.size();
        });
    }
}
