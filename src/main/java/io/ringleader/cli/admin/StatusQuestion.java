package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodePoll;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Outside;
import io.ringleader.cli.client.Patience;
import io.ringleader.config.RingRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Asks nodes for their state. Without a configuration file, {@code ring} and {@code login} are empty.
 *
 * @param isPatient whether silent nodes may get more time than the timeout, see {@link Patience}
 */
record StatusQuestion(
        String heading,
        List<NodeTarget> targets,
        Optional<RingRecord> ring,
        Optional<String> login,
        long movesFrom,
        int timeoutMillis,
        boolean isPatient) {
    private static final long RETRY_MILLIS = 50;

    /** Asks once, and then again while the condition holds, until the timeout. */
    NodePoll askWhile(Predicate<NodePoll> isUnsettled) throws InterruptedException {
        long startNanos = System.nanoTime();
        NodePoll poll = NodePoll.of(ask());
        while (isUnsettled.test(poll)
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < timeoutMillis) {
            Thread.sleep(RETRY_MILLIS);
            poll = poll.next(ask());
        }
        return poll;
    }

    private List<NodeReport> ask() throws InterruptedException {
        return isPatient ? Patience.FOR_QUORUMS.ask(this::ask, timeoutMillis, Outside.REAL) : ask(timeoutMillis);
    }

    private List<NodeReport> ask(int millis) throws InterruptedException {
        return ring.isEmpty() ? NodeTarget.ask(targets, login, millis) : askCluster(millis);
    }

    /** During a move, a node that does not answer at its new address may still have its address in the ring. */
    private List<NodeReport> askCluster(int millis) throws InterruptedException {
        List<NodeReport> nodes = NodeTarget.askCluster(targets, login, millis);
        List<NodeTarget> unmoved = NodeReport.ringOf(nodes).stream()
                .filter(inForce -> inForce.version() == movesFrom)
                .flatMap(inForce -> NodeTarget.of(inForce, Outside.REAL).stream())
                .filter(member -> nodes.stream().noneMatch(node -> node.id() == member.id() && node.isUp()))
                .toList();
        Map<Integer, NodeReport> found = new TreeMap<>();
        NodeTarget.ask(unmoved, login, millis).stream()
                .filter(NodeReport::isUp)
                .forEach(node -> found.put(node.id(), node));
        return nodes.stream()
                .map(node -> node.isUp() ? node : found.getOrDefault(node.id(), node))
                .toList();
    }
}
