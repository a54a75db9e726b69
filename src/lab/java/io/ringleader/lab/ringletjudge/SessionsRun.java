package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.ringletjudge.Call.Verb;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * A run of stage 2: the judge plays the routers, which count in one partition. Copies of their writes reach the log at
 * any later time. A second replica applies the whole log without snapshots.
 */
final class SessionsRun {
    private static final String KEY = "n";
    private static final int ROUTERS = 3;

    /** Each kind of run adds to the kind before it, so that a student meets the simplest mistake first. */
    private enum Faults {
        COPIES("with lost replies and late copies"),
        SNAPSHOTS("with copies and snapshots"),
        EVICTIONS("with copies, snapshots and room for 3 sessions"),
        BOUND("that checks the bound of 3 sessions");

        final String title;

        Faults(String title) {
            this.title = title;
        }

        int capacity() {
            return compareTo(EVICTIONS) < 0 ? 10_000 : 3;
        }
    }

    private static final class Session {
        final long number;
        final List<Call> writes = new ArrayList<>();
        long sequence;
        String lastReply;
        boolean isEvicted;

        /** Of its opening or its last write. */
        int writtenIndex;

        /** The same, or of a later copy. A student decides whether a copy counts as a use. */
        int usedIndex;

        Session(long number, int index) {
            this.number = number;
            writtenIndex = index;
            usedIndex = index;
        }
    }

    private final Parts parts;
    private final Story story;
    private final Faults faults;
    private final List<Call> log = new ArrayList<>();
    private final List<Session> sessions = new ArrayList<>();
    private final Map<Integer, Session> byRouter = new HashMap<>();
    private final Machine twin;
    private Machine replica;
    private long count;

    private SessionsRun(Parts parts, Story story, Faults faults) {
        this.parts = parts;
        this.story = story;
        this.faults = faults;
        twin = newReplica();
        replica = newReplica();
        open(0);
        Session first = byRouter.get(0);
        String reply = commit(new Call(first.number, ++first.sequence, Verb.SET, KEY, 0, 0, 0, "0"), "");
        if (!reply.equals("STORED") || replica.read(Verb.GET, KEY).isEmpty()) {
            throw new Damage("The first write of a new session has not reached the store, or has lost its reply.");
        }
        first.writtenIndex = log.size();
        first.usedIndex = log.size();
    }

    static void judge(Parts parts) throws InterruptedException {
        for (Faults faults : Faults.values()) {
            new Trial<SessionsRun>(
                            faults.title,
                            story -> new SessionsRun(parts, story, faults),
                            random -> step(random, faults),
                            run -> {})
                    .judge();
        }
    }

    private static Consumer<SessionsRun> step(Random random, Faults faults) {
        int router = random.nextInt(ROUTERS);
        int back = random.nextBoolean() ? 0 : random.nextInt(4);
        boolean hasGap = random.nextInt(10) == 0;
        int session = random.nextInt(6);
        return switch (random.nextInt(faults == Faults.COPIES ? 10 : 12)) {
            case 0, 1 -> run -> run.open(router);
            case 2, 3, 4, 5, 6 -> run -> run.write(router, hasGap);
            case 7, 8, 9 -> run -> run.copy(session, back);
            case 10 -> run -> run.replace(next -> next.restart(run.replica, run.story));
            default -> run -> run.replace(next -> next.install(run.replica, 1 + session, run.story));
        };
    }

    private void open(int router) {
        String reply = commit(Call.of(Verb.OPEN_SESSION, KEY), "");
        if (!reply.matches("[1-9]\\d*") || new BigInteger(reply).bitLength() >= Long.SIZE) {
            throw new Damage("open returns %s, but a router needs a positive long.", Story.quote(reply));
        }
        Session session = new Session(Long.parseLong(reply), log.size());
        if (sessions.stream().anyMatch(other -> other.number == session.number)) {
            throw new Damage(
                    "Two routers got the session number %d. So one router's write can pass for a copy of the"
                            + " other router's write, or a late copy can count again.",
                    session.number);
        }
        sessions.add(session);
        byRouter.put(router, session);
        compareWithTwin(reply);
    }

    /** @param hasGap whether the router has given up a write that never reaches the log */
    private void write(int router, boolean hasGap) {
        Session session = byRouter.get(router);
        if (session == null || session.isEvicted) {
            open(router);
            session = byRouter.get(router);
        }
        session.sequence += hasGap ? 2 : 1;
        Call call = Call.of(Verb.INCR, KEY).withId(session.number, session.sequence);
        String reply = commit(call, "");
        long rise = readRise();
        if (reply.equals(parts.expired()) && rise == 0) {
            onEvicted(session);
        } else if (rise != 1 || !reply.equals(Long.toString(count))) {
            throw new Damage(
                    "The client sent a new incr, and the counter rose by %d, to %d. The client got %s.",
                    rise, count, Story.quote(reply));
        } else {
            requireRoomFor(session);
            session.writes.add(call);
            session.lastReply = reply;
            session.writtenIndex = log.size();
            session.usedIndex = log.size();
        }
        compareWithTwin(reply);
    }

    /** Counts the sessions and their writes from the newest to the oldest. */
    private void copy(int sessionsBack, int writesBack) {
        List<Session> writers =
                sessions.stream().filter(each -> !each.writes.isEmpty()).toList();
        if (writers.isEmpty()) {
            return;
        }
        Session session = writers.get(Math.max(0, writers.size() - 1 - sessionsBack));
        int position = Math.max(0, session.writes.size() - 1 - writesBack);
        boolean isLast = position == session.writes.size() - 1;
        String reply = commit(session.writes.get(position), isLast ? "a retry of " : "a late copy of ");
        long rise = readRise();
        if (rise != 0) {
            throw new Damage("The client sent one incr, and the counter rose by %d.", 1 + rise);
        }
        if (isLast && reply.equals(parts.expired())) {
            onEvicted(session);
        } else if (isLast && !reply.equals(session.lastReply)) {
            throw new Damage(
                    "The incr raised the counter to %s, but that reply was lost. After the retry, the client got %s.",
                    session.lastReply, Story.quote(reply));
        }
        session.usedIndex = log.size();
        if (isLast) {
            compareWithTwin(reply);
        }
    }

    private void onEvicted(Session session) {
        long newer = othersAfter(session, session.writtenIndex, other -> other.usedIndex);
        if (!session.isEvicted && newer < faults.capacity()) {
            throw new Damage(
                    "Session %d is gone too early, so its client gets an error. The table must keep the %d sessions that"
                            + " were used last, and this session is among them.",
                    session.number, faults.capacity());
        }
        session.isEvicted = true;
    }

    private void requireRoomFor(Session session) {
        long newer = othersAfter(session, session.usedIndex, other -> other.writtenIndex);
        if (faults == Faults.BOUND && newer >= faults.capacity()) {
            throw new Damage(
                    "Session %d still takes writes, although %d other sessions were used since its last use. With"
                            + " room for %d sessions, it must be evicted. A table without a bound fills the memory.",
                    session.number, newer, faults.capacity());
        }
    }

    private long othersAfter(Session session, int index, ToIntFunction<Session> use) {
        return sessions.stream()
                .filter(other -> other != session && use.applyAsInt(other) > index)
                .count();
    }

    private String commit(Call call, String kind) {
        log.add(call);
        story.tell("Entry " + log.size() + ": " + kind + call);
        String reply = replica.catchUp();
        story.add(" -> " + Story.quote(reply));
        return reply;
    }

    private void compareWithTwin(String reply) {
        String other = twin.catchUp();
        if (!other.equals(reply)) {
            throw new Damage(
                    "The replicas disagree. A replica that has applied the whole log, without a snapshot, replies %s"
                            + " to the last entry.",
                    Story.quote(other));
        }
    }

    /** Returns how much the counter has risen since the last call. */
    private long readRise() {
        long before = count;
        String item = replica.read(Verb.GET, KEY);
        String value = item.substring(item.indexOf('\n') + 1).strip();
        if (!value.matches("\\d{1,18}")) {
            throw new Damage("The counter is lost: get %s returns %s.", KEY, Story.quote(item));
        }
        count = Long.parseLong(value);
        return count - before;
    }

    private void replace(Consumer<Machine> fill) {
        Machine next = newReplica();
        fill.accept(next);
        replica = next;
    }

    private Machine newReplica() {
        return new Machine(parts, parts.partition(faults.capacity()), log);
    }
}
