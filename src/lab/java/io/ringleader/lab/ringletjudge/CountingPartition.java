package io.ringleader.lab.ringletjudge;

import java.util.HashMap;
import java.util.Map;

/** A partition for stage 3 that has only counters. It is the judge's own, so that each failure is about the router. */
final class CountingPartition {
    private record LastWrite(long sequence, String reply) {}

    private final Map<Long, LastWrite> sessions = new HashMap<>();
    private final Map<String, Integer> counters = new HashMap<>();
    private final String expired;
    private final long firstSession;
    private long nextSession;

    /** @param firstSession far from the numbers of other partitions */
    CountingPartition(long firstSession, String expired) {
        this.firstSession = firstSession;
        this.expired = expired;
        nextSession = firstSession;
    }

    boolean hasOpened(long session) {
        return session >= firstSession && session < nextSession;
    }

    int count(String key) {
        return counters.getOrDefault(key, 0);
    }

    /** A key that a client reads is never written, and has its own name as its value. */
    static String item(String key) {
        return "VALUE " + key + " 0 " + key.length() + "\r\n" + key;
    }

    String execute(Call call) {
        return switch (call.verb()) {
            case OPEN_SESSION -> {
                sessions.put(nextSession, new LastWrite(0, ""));
                yield Long.toString(nextSession++);
            }
            case INCR -> increment(call);
            default -> item(call.key());
        };
    }

    private String increment(Call call) {
        LastWrite last = sessions.computeIfPresent(
                call.session(),
                (session, old) -> call.sequence() <= old.sequence()
                        ? old
                        : new LastWrite(
                                call.sequence(),
                                counters.merge(call.key(), 1, Integer::sum).toString()));
        return last == null ? expired : last.reply();
    }

    void evictAll() {
        sessions.clear();
    }
}
