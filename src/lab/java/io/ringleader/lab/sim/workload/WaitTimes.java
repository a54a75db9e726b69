package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.List;

/** Checks that no waiter misses a condition that keeps holding. */
record WaitTimes(Scene scene, Answers.Load load) {
    /** A gateway reads each key at this interval, even without a notice. */
    private static final long READ_MILLIS = 1_000;

    private static final long SLACK_MILLIS = 300;

    /** With a notice, a waiter needs only a few round trips and syncs. */
    private static final long NOTICE_MILLIS = 600;

    private static final int SYNCS = 20;

    /** A trouble may delay answers until this long after its end. */
    private static final long UNREST_MILLIS = 10_000;

    /** Returns the time within which a waiter must get some answer: a read in flight may be old, and the next read may fail. */
    long answerMaxMillis() {
        return READ_MILLIS + 2 * (scene.cluster().options().commandTimeoutMillis + SLACK_MILLIS);
    }

    /** Called for each answer of a server to a waiter whose condition has certainly held since this time. */
    void requireInTime(int server, long sinceMillis, String what) {
        SimCluster cluster = scene.cluster();
        long millis = cluster.nowMillis() - sinceMillis - cluster.proxies().holdMillis(server, sinceMillis);
        List<Trouble> harm = scene.harmAt(server, sinceMillis - UNREST_MILLIS);
        boolean isExcused = harm.stream().anyMatch(each -> each.is(Fault.Trait.LATE));
        if (millis > answerMaxMillis() && !isExcused) {
            throw cluster.failure(FailureKind.LIVENESS, "A waiter misses its condition for " + millis + " ms: " + what);
        }
        if (millis > NOTICE_MILLIS + SYNCS * load.syncMillis() && load.keepsUp() && harm.isEmpty()) {
            cluster.reportTiming("A waiter wakes late", millis + " ms: " + what);
        }
    }

    boolean isCalmAt(int server, long sinceMillis) {
        return scene.harmAt(server, sinceMillis - UNREST_MILLIS).isEmpty();
    }

    boolean isCalmSince(long millis) {
        return load.keepsUp() && scene.harmSince(millis - UNREST_MILLIS).isEmpty();
    }
}
