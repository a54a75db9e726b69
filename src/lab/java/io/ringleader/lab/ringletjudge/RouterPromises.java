package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.ringletjudge.Call.Verb;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the router owes to one command of a client. Each command has its own key, so the judge sees the command's effect. */
final class RouterPromises {
    static final long TIMEOUT_MILLIS = 10_000;

    /** A router may spend one timeout on the session, and one on the write. */
    static final long REPLY_MAX_MILLIS = 2 * TIMEOUT_MILLIS + 1_000;

    static final String UNKNOWN = "SERVER_ERROR outcome unknown";

    final Call call;
    final int partition;
    final long startMillis;

    /** The sessions for which a node has told the router, during this command, that they have expired. */
    final Set<Long> expiredSessions = new HashSet<>();

    private final List<Long> nodes;
    private final Set<Long> alwaysWell;
    private boolean allAlwaysAnswer = true;
    private long allWellSinceMillis = Long.MAX_VALUE;
    private String reply;

    RouterPromises(Call call, int partition, List<Long> nodes, long startMillis) {
        this.call = call;
        this.partition = partition;
        this.nodes = nodes;
        this.startMillis = startMillis;
        alwaysWell = new HashSet<>(nodes);
    }

    boolean isOpen() {
        return reply == null;
    }

    /** The run calls this at the start of the command, and after each change of a node. */
    void observe(Map<Long, Health> health, long nowMillis) {
        alwaysWell.removeIf(node -> health.get(node) != Health.WELL);
        allAlwaysAnswer &= nodes.stream().allMatch(node -> health.get(node).answers);
        boolean allAreWell = nodes.stream().allMatch(node -> health.get(node) == Health.WELL);
        allWellSinceMillis = allAreWell ? Math.min(allWellSinceMillis, nowMillis) : Long.MAX_VALUE;
    }

    /** @param count of the command's key */
    void onReply(String text, int count, long nowMillis) {
        reply = text;
        if (text.startsWith("SERVER_ERROR")) {
            checkCount(count);
            if (expiredSessions.isEmpty()) {
                requireExcuse(nowMillis);
            }
        } else if (call.verb() == Verb.INCR && count == 0) {
            throw new Damage(
                    "The client got %s for %s, but the counter has not risen: an acknowledged write is lost. A"
                            + " partition skips a write unless its sequence is higher than the session's last sequence.",
                    Story.quote(text), call);
        } else if (!text.equals(call.verb() == Verb.INCR ? "1" : CountingPartition.item(call.key()))) {
            throw new Damage("The client got %s, which is not the reply to its %s.", Story.quote(text), call);
        }
    }

    /** The run also calls this after the reply, because a request may take effect later. */
    void checkCount(int count) {
        if (count > 1) {
            throw new Damage("The client sent one incr, and the counter %s rose by %d.", call.key(), count);
        }
        if (count == 1 && reply != null && reply.startsWith("SERVER_ERROR") && !reply.startsWith(UNKNOWN)) {
            throw new Damage(
                    "The client got %s, which promises that nothing has changed. But the counter %s rose.",
                    Story.quote(reply), call.key());
        }
    }

    private void requireExcuse(long nowMillis) {
        if (!alwaysWell.isEmpty()) {
            throw new Damage(
                    "The client got an error for %s, although node %d has its partition, and was well all the time.",
                    call, alwaysWell.iterator().next());
        }
        if (nowMillis - startMillis < TIMEOUT_MILLIS) {
            throw new Damage(
                    "The client got an error for %s after only %d ms. An election takes seconds, so try until the"
                            + " timeout has passed.",
                    call, nowMillis - startMillis);
        }
        if (allAlwaysAnswer) {
            throw new Damage(
                    "The client got an error for %s, although each node has answered each request within 4 s.", call);
        }
        if (allWellSinceMillis <= nowMillis - TIMEOUT_MILLIS / 2) {
            throw new Damage("The client got an error for %s, although all nodes were well for the last 5 s.", call);
        }
    }
}
