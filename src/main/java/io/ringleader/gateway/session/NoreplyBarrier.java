package io.ringleader.gateway.session;

import io.ringleader.gateway.session.UnawaitedWrites.Wait;
import io.ringleader.gateway.session.UnawaitedWrites.Write;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.Operation;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the commands of one session wait for the {@link UnawaitedWrites} of other sessions. Suppose one web request deletes an
 * item with {@code noreply}, and the next web request reads the item on another connection. At memcached, the item is gone
 * by then, but here the delete still waits for disks.
 *
 * <p>A command waits only for writes of its keys that the gateway has read before the command, so no two commands wait for
 * each other. A {@code flush_all} has all keys. The wait ends at the latest {@link #WAIT_MAX_NANOS} after the command was read,
 * so a partition without a majority only delays the commands for other partitions. A {@link ClientPause} does not count,
 * because no write can begin in it.
 */
final class NoreplyBarrier {
    /** Below the shortest usual timeout of client libraries, which is 500 ms. */
    private static final long WAIT_MAX_NANOS = 400 * Clock.NANOS_PER_MILLI;
    /** The wait takes at most 1 / WAIT_SHARE of a short command timeout. */
    private static final int WAIT_SHARE = 4;

    private static final long[] NO_KEYS = {};

    private final ClientServices services;
    private final CommandQueue queue;
    private final UnawaitedWrites unawaited;
    private final Runnable wakeSession;
    private final SessionAlarm alarm;
    private final long waitMaxNanos;

    NoreplyBarrier(ClientServices services, CommandQueue queue, Runnable wakeSession) {
        this.services = services;
        this.queue = queue;
        this.wakeSession = wakeSession;
        unawaited = services.memory().unawaited;
        alarm = new SessionAlarm(services.loop(), wakeSession);
        waitMaxNanos = Math.min(WAIT_MAX_NANOS, services.memory().commands.maxWaitNanos() / WAIT_SHARE);
    }

    // ---- when the session has read commands

    /** Finds the writes for which the commands from this number on must wait, and lists their own unawaited writes. */
    void onRead(long from, long nowNanos) {
        long servingNanos = services.pause().servingNanos(nowNanos);
        // Suppose a client reads no replies, so that its write stays in the queue:
        // this write must not keep delaying other clients.
        unawaited.endBefore(servingNanos - services.memory().commands.maxWaitNanos());
        // The client of a quiet write waits if it has also sent a command such as mn.
        long quietFrom = queue.tail();
        while (quietFrom > from && queue.get(quietFrom - 1).isQuiet()) {
            quietFrom--;
        }
        for (long number = from; number < queue.tail(); number++) {
            Command command = queue.get(number);
            boolean isUnawaited = command.isOpenWrite() && (number >= quietFrom || !command.isOpenWriteWithReply());
            if (isUnawaited || !unawaited.isEmpty()) {
                note(command, isUnawaited, servingNanos);
            }
        }
    }

    private void note(Command command, boolean isUnawaited, long servingNanos) {
        boolean isFlush = command.type == Command.Type.SOLO
                && command.reply != null
                && command.reply.operation() == Operation.FLUSH_ALL;
        long[] keyHashes = keyHashesOf(command);
        if (!isFlush && keyHashes.length == 0) {
            return;
        }
        List<Write> earlier = new ArrayList<>(0);
        // An older flush probably waits for a partition without a majority, and would delay all commands for seconds.
        addIfOfOther(unawaited.flushSince(servingNanos - waitMaxNanos), earlier);
        for (long keyHash : keyHashes) {
            addIfOfOther(unawaited.newestOf(keyHash), earlier);
        }
        if (isFlush || !earlier.isEmpty()) {
            command.await(new Wait(earlier, isFlush ? unawaited.nextNumber() : 0, servingNanos + waitMaxNanos));
        }
        if (isUnawaited) {
            command.setUnawaited(
                    isFlush ? unawaited.addFlush(this, servingNanos) : unawaited.add(this, keyHashes, servingNanos));
        }
    }

    private long[] keyHashesOf(Command command) {
        return switch (command.type) {
            case PLAIN -> new long[] {command.keyHash()};
            // The parsed transaction is not kept, because a queue has no memory for it.
            case TRANSACTION ->
                services.transactions().read(command.array(), command.length()).keyHashes().stream()
                        .mapToLong(Long::longValue)
                        .toArray();
            case LINE, SOLO -> NO_KEYS;
        };
    }

    private void addIfOfOther(Write write, List<Write> earlier) {
        if (write != null && write.session != this) {
            earlier.add(write);
        }
    }

    // ---- before a command begins

    /**
     * Returns whether the command may begin. Otherwise the session wakes up when the answer may have changed. The keys of a get
     * begin together, so its first key waits for the writes of all its keys.
     */
    boolean admit(long number, long nowNanos) {
        MultiKeyGet get = queue.get(number).get;
        long end = get != null && get.first == number ? get.end : number + 1;
        for (long each = number; each < end && queue.has(each); each++) {
            Command command = queue.get(each);
            Write obstacle = obstacleOf(command, nowNanos);
            if (obstacle != null) {
                obstacle.wakeAtChange(wakeSession);
                alarm.setUnlessSet(nanosLeft(command.wait, nowNanos));
                return false;
            }
        }
        return true;
    }

    boolean mustWait(Command command, long nowNanos) {
        return obstacleOf(command, nowNanos) != null;
    }

    /** Returns a write for which the command must still wait; null if there is none. */
    private Write obstacleOf(Command command, long nowNanos) {
        Wait wait = command.wait;
        if (wait == null || nanosLeft(wait, nowNanos) <= 0) {
            return null;
        }
        // The router nearly always keeps the order of plain writes. Suppose 50 clients set one key with noreply:
        // if each set waited for the result of the previous set, no two sets would share a sync.
        boolean mayFollow = command.type == Command.Type.PLAIN && command.unawaited != null;
        for (Write write : wait.writes()) {
            if (!write.hasEnded() && !(mayFollow && write.isInRouter())) {
                return write;
            }
        }
        Write oldest = wait.allBefore() == 0 ? null : unawaited.oldest();
        return oldest != null && oldest.number < wait.allBefore() ? oldest : null;
    }

    private long nanosLeft(Wait wait, long nowNanos) {
        return wait.untilNanos() - services.pause().servingNanos(nowNanos);
    }
}
