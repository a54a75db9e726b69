package io.ringleader.cli.kubernetes;

import com.google.gson.JsonParser;
import java.time.Instant;

/** The times that Kubernetes reports for a pod. Each pod has its own clock, which advances only while the pod is down. */
final class PodStatus {
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private Instant readyChanged = now;
    private Instant containersChanged = now;
    private String lastState = "{}";
    private int failedStarts;

    void becomeReady() {
        failedStarts = 0;
        readyChanged = now;
        containersChanged = now;
    }

    void endProcess() {
        lastState = "{terminated: {startedAt: '" + now + "'}}";
    }

    /** A kubelet starts a process again at once, and then after 10, 20, 40 ... seconds. */
    void failToStart() {
        now = now.plusSeconds(failedStarts == 0 ? 0 : 5L << Math.min(failedStarts, 6));
        failedStarts++;
        endProcess();
    }

    /** Lets the longest back-off of a kubelet pass, in which the kubelet fails to create a container. No process starts. */
    void failToCreateContainer() {
        now = now.plusSeconds(300);
        failedStarts += 2;
    }

    /** The control plane marks a ready pod as unready at once, but the kubelet reports only after the downtime. */
    void reboot(int downSeconds) {
        endProcess();
        readyChanged = now;
        now = now.plusSeconds(downSeconds);
        containersChanged = now;
    }

    /** A pod in a crash loop does not count, because nobody can know that its next start would succeed. */
    boolean couldRestart() {
        return !lastState.equals("{}") && failedStarts < 4;
    }

    Instant now() {
        return now;
    }

    Tree json(boolean isRunning) {
        return new Tree(JsonParser.parseString("{status: {conditions: ["
                + "{type: Ready, lastTransitionTime: '" + readyChanged + "'},"
                + "{type: ContainersReady, lastTransitionTime: '" + containersChanged + "'}],"
                + "containerStatuses: [{name: ringleader, state: {" + (isRunning ? "running" : "waiting") + ": {}},"
                + "lastState: " + lastState + "}]}}"));
    }
}
