package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives the clients of a run their keys and values, and looks at the items at any node. Each value is new, and says
 * when a client has sent it. So a single read can show
 *
 * <ul>
 *   <li>a command that has taken effect twice: a key has the same value as before, but with another cas id,
 *   <li>and a node for which an item will expire early: the remaining time to live is too short.
 * </ul>
 */
final class Values {
    /** The answer to {@code mg key c t v}. */
    private static final Pattern ITEM = Pattern.compile("VA \\d+ c(\\d+) t(-?\\d+)\r\n(\\d+@(\\d+);.*)");

    private static final long MILLIS_PER_SECOND = 1_000;
    private static final long PATIENCE_MILLIS = 500;

    private final SimCluster cluster;
    /** By key and value: the cas id. */
    private final Map<String, String> casIds = new HashMap<>();

    private int keys;
    private int words;

    Values(SimCluster cluster) {
        this.cluster = cluster;
    }

    List<String> newKeys(int count) {
        return Stream.generate(() -> "own" + ++keys).limit(count).toList();
    }

    String newWord() {
        return ++words + "@" + cluster.nowMillis() + ";";
    }

    /** Reads the keys at the node, and checks the items when they arrive. */
    void look(int node, List<String> keysToRead) {
        TextClient client = cluster.client(node);
        for (String key : keysToRead) {
            client.sendWithin(PATIENCE_MILLIS, "mg " + key + " c t v", answer -> {
                check(node, key, answer);
                if (client.waiting() == 0) {
                    client.close();
                }
            });
        }
    }

    private void check(int node, String key, String answer) {
        if (!answer.startsWith("VA ")) {
            return;
        }
        Matcher item = ITEM.matcher(answer);
        if (!item.matches()) {
            throw cluster.failure("Node " + node + " has a value for " + key + " that no client has sent: " + answer);
        }
        String what = key + " = " + item.group(3);
        String earlier = casIds.putIfAbsent(what, item.group(1));
        List<String> appended = List.of(item.group(3).split(";"));
        if ((earlier != null && !earlier.equals(item.group(1)))
                || Set.copyOf(appended).size() < appended.size()) {
            throw cluster.failure("A command has taken effect twice: " + what);
        }
        long seconds = Long.parseLong(item.group(2));
        long sentMillis = Long.parseLong(item.group(4));
        long gainedMillis = cluster.gainedNanos(sentMillis * Clock.NANOS_PER_MILLI) / Clock.NANOS_PER_MILLI;
        long ageMillis = cluster.fastestMillis() - (sentMillis + gainedMillis);
        // The node rounds the remaining time to whole seconds.
        if (seconds >= 0 && (Call.SECONDS - seconds - 1) * MILLIS_PER_SECOND > ageMillis) {
            throw cluster.failure("An item will expire early: " + what + " was to live for " + Call.SECONDS
                    + " s. After " + ageMillis + " ms, node " + node + " gives it only " + seconds + " s more");
        }
    }
}
