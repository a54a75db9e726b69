package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.workload.Clients;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs the {@link Workload#sideClients} of a workload on real nodes. Most are the same clients as in the simulator.
 * They check their replies themselves, and stop at the first wrong reply.
 */
final class SideLoad {
    private static final Duration LAST_REPLIES = Duration.ofSeconds(25);

    private final RealTarget target;
    private final Coverage coverage = new Coverage();
    private final List<Clients> clients;
    private final List<String> wrong = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    SideLoad(Workload work, RealTarget target, Random random) {
        this.target = target;
        clients = work.sideClients(target, random, coverage);
    }

    /** Returns when {@link #stop} was called and all commands are answered. */
    void run() {
        noting(() -> {
            clients.forEach(each -> each.start(1));
            target.runUntil(() -> stopping, Long.MAX_VALUE);
            clients.forEach(Clients::stop);
            if (!target.runUntil(() -> clients.stream().allMatch(Clients::isAnswered), LAST_REPLIES.toMillis())) {
                wrong.add("some clients still wait for replies");
            }
        });
    }

    /** Any thread may call this. */
    void stop() {
        stopping = true;
        target.after(0, () -> {});
    }

    /** Makes the final checks at this node, which must serve. Call this method after {@link #run} has returned. */
    void verify(InetSocketAddress node) {
        if (wrong.isEmpty()) {
            noting(() -> clients.forEach(each -> each.verify(target.placeOf(node))));
        }
    }

    private void noting(Runnable work) {
        try {
            work.run();
        } catch (AssertionError | RuntimeException e) {
            wrong.add(e.toString());
        } finally {
            target.close();
        }
    }

    /** Returns nothing if the workload has no such clients. The result is unknown if they never achieved anything. */
    List<Finding> findings() {
        if (clients.isEmpty()) {
            return List.of();
        }
        List<String> seen = coverage.toString().lines().map(String::strip).toList();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("seen", seen);
        details.put("wrong", new ArrayList<>(wrong));
        boolean isUnknown = wrong.isEmpty() && seen.isEmpty();
        return List.of(new Finding(
                "side-clients", isUnknown ? Finding.Validity.UNKNOWN : Finding.of(wrong.isEmpty()), details));
    }
}
