package io.ringleader.lab.sim;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges the answers of a cluster without faults and with the default limits: no client gets an error such as "busy" or
 * "outcome unknown", and no client waits for a second.
 */
public record Calm(SimCluster cluster) implements TextClient.Listener {
    private static final long WAIT_MAX_MILLIS = 1_000;
    private static final Pattern TROUBLE = Pattern.compile("(busy|not applied|not read|outcome unknown)[:,].*");

    @Override
    public void answered(String answer, long waitedMillis) {
        Matcher trouble = TROUBLE.matcher(answer);
        if (trouble.find()) {
            throw cluster.failure("Without any fault, a client is answered " + trouble.group(), null);
        }
        if (waitedMillis >= WAIT_MAX_MILLIS) {
            String begin = answer.lines().findFirst().orElse("");
            throw cluster.failure("Without any fault, a client waits " + waitedMillis + " ms for " + begin, null);
        }
    }
}
