package io.ringleader.gateway.session;

import io.ringleader.gateway.DurationHistogram;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.Operation;
import io.ringleader.memcached.Reply;
import io.ringleader.net.LogLimiter;
import io.ringleader.store.command.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the commands of this gateway's clients and their results, under memcached's names. */
public final class ClientStats {
    /**
     * The number of commands of one kind that had the same outcome.
     *
     * @param outcome {@code hit}, {@code miss}, {@code done}, {@code failed}, or the reason why nothing was changed,
     *     such as {@code not_stored}
     */
    public record Commands(String command, String outcome, long count) {}

    private static final Logger log = LoggerFactory.getLogger(ClientStats.class);
    private static final int LOG_SECONDS = 600;

    private static final int FAILED = 0;
    private static final int CODES = Result.NEEDS_LOG + 1;

    /**
     * The number of replies for each operation and each code of a result, for monitoring. Code 0 stands for failures.
     * {@link #reset} does not change these numbers.
     */
    private final long[][] results = new long[Operation.values().length][CODES];

    /** How long the commands with a result took. {@link #reset} does not change the histograms. */
    public final DurationHistogram reads = new DurationHistogram();

    public final DurationHistogram writes = new DurationHistogram();

    private final long[] counts = new long[Stat.values().length];

    private final LogLimiter logLimiter = new LogLimiter(LOG_SECONDS * 1_000L * Clock.NANOS_PER_MILLI);

    private long cancelledWrites;
    private long waiters;

    /** Only a proxy reports this number, because a node counts the refusals of its replicas. */
    private long refusedWithoutMemory;

    /**
     * The counters that {@code stats} reports. Their names are those of memcached in upper case, except for
     * the last four, which memcached does not have.
     */
    private enum Stat {
        CMD_GET,
        CMD_SET,
        CMD_FLUSH,
        CMD_TOUCH,
        CMD_META,
        GET_HITS,
        GET_MISSES,
        DELETE_MISSES,
        DELETE_HITS,
        INCR_MISSES,
        INCR_HITS,
        DECR_MISSES,
        DECR_HITS,
        CAS_MISSES,
        CAS_HITS,
        CAS_BADVAL,
        TOUCH_HITS,
        TOUCH_MISSES,
        STORE_TOO_LARGE,
        IDLE_KICKS,
        AUTH_CMDS,
        AUTH_ERRORS,
        FAILED_COMMANDS,
        UNAUTHENTICATED_CMDS,
        CANCELLED_WRITES,
        NOREPLY_REMOVALS
    }

    private void count(Stat stat) {
        counts[stat.ordinal()]++;
    }

    private void countIf(boolean happened, Stat stat) {
        counts[stat.ordinal()] += happened ? 1 : 0;
    }

    /** Called for each result whose reply is written. */
    void onReply(Reply reply, byte code) {
        results[reply.operation().ordinal()][code]++;
        countIf(reply.isMeta(), Stat.CMD_META);
        refusedWithoutMemory +=
                code == Result.OUT_OF_MEMORY && !reply.operation().isRetrieval() ? 1 : 0;
        boolean isItem = code == Result.ITEM;
        boolean found = code == Result.VALUE || isItem;
        boolean missing = code == Result.NOT_FOUND;
        switch (reply.operation()) {
            case GET, GETS -> {
                count(Stat.CMD_GET);
                count(found ? Stat.GET_HITS : Stat.GET_MISSES);
            }
            case GAT, GATS -> {
                count(Stat.CMD_GET);
                count(Stat.CMD_TOUCH);
                count(found ? Stat.GET_HITS : Stat.GET_MISSES);
                count(found ? Stat.TOUCH_HITS : Stat.TOUCH_MISSES);
            }
            case SET, ADD, REPLACE, APPEND, PREPEND -> count(Stat.CMD_SET);
            case CAS -> {
                count(Stat.CMD_SET);
                countIf(code == Result.STORED || isItem, Stat.CAS_HITS);
                countIf(missing, Stat.CAS_MISSES);
                countIf(code == Result.EXISTS, Stat.CAS_BADVAL);
            }
            case DELETE -> {
                countIf(code == Result.DELETED, Stat.DELETE_HITS);
                countIf(missing, Stat.DELETE_MISSES);
            }
            case INCR -> {
                countIf(code == Result.NUMBER || isItem, Stat.INCR_HITS);
                countIf(missing, Stat.INCR_MISSES);
            }
            case DECR -> {
                countIf(code == Result.NUMBER || isItem, Stat.DECR_HITS);
                countIf(missing, Stat.DECR_MISSES);
            }
            case TOUCH -> {
                count(Stat.CMD_TOUCH);
                count(code == Result.TOUCHED || isItem ? Stat.TOUCH_HITS : Stat.TOUCH_MISSES);
            }
            case FLUSH_ALL -> count(Stat.CMD_FLUSH);
            case INSPECT -> {}
        }
    }

    /** Called when a command has failed, for example because its partition could not be served in time. */
    public void onFailure(Reply reply) {
        results[reply.operation().ordinal()][FAILED]++;
        count(Stat.FAILED_COMMANDS);
    }

    /** Called when a value was refused while it was received, because it is longer than the limit for values. */
    void onTooLarge() {
        results[Operation.SET.ordinal()][Result.TOO_LARGE]++;
        count(Stat.STORE_TOO_LARGE);
    }

    /** Called when a refused set with {@code noreply} has removed the old value. Logs this, because the client gets no error. */
    void onNoreplyRemoval(boolean isMemoryFull, long nowNanos) {
        count(Stat.NOREPLY_REMOVALS);
        String reason = isMemoryFull ? "the memory is full" : "its value is larger than item_max_bytes";
        if (logLimiter.tryAcquire(reason, nowNanos)) {
            log.warn(
                    "A set with noreply was refused, because {}. It has removed the old value, and its client got no error."
                            + " \"stats\" counts such sets as noreply_removals. This is logged at most every {} s.",
                    reason,
                    LOG_SECONDS);
        }
    }

    void onCommitWithoutMemory() {
        refusedWithoutMemory++;
    }

    /** Returns how many writes and commits the partitions have refused, because their memory was full. */
    public long refusedWithoutMemory() {
        return refusedWithoutMemory;
    }

    /** Called for each unanswered write of a client that has {@linkplain AbandonDetector given up}. */
    void onCancelledWrite() {
        cancelledWrites++;
        count(Stat.CANCELLED_WRITES);
    }

    /** Returns the number of cancelled writes since the start. {@link #reset} does not change it. */
    public long cancelledWrites() {
        return cancelledWrites;
    }

    void addWaiters(int change) {
        waiters += change;
    }

    /** Returns how many transactions with {@code wait} or {@code changed} have begun, and have no reply yet. */
    public long waiters() {
        return waiters;
    }

    void onIdleKick() {
        count(Stat.IDLE_KICKS);
    }

    /** Called for a command of a client without a login, if logins are optional. */
    void onUnauthenticated() {
        count(Stat.UNAUTHENTICATED_CMDS);
    }

    void onLogin(boolean accepted) {
        count(Stat.AUTH_CMDS);
        countIf(!accepted, Stat.AUTH_ERRORS);
    }

    /** Returns the number of answered commands for each operation and outcome. */
    public List<Commands> commands() {
        List<Commands> commands = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            Map<String, Long> outcomes = new TreeMap<>();
            for (byte code = 0; code < CODES; code++) {
                long count = results[operation.ordinal()][code];
                if (count > 0) {
                    outcomes.merge(outcome(operation, code), count, Long::sum);
                }
            }
            String name = operation.name().toLowerCase(Locale.ROOT);
            outcomes.forEach((outcome, count) -> commands.add(new Commands(name, outcome, count)));
        }
        return commands;
    }

    private static String outcome(Operation operation, byte code) {
        boolean reads = operation.isRetrieval() || operation == Operation.INSPECT;
        return switch (code) {
            case FAILED -> "failed";
            case Result.VALUE -> "hit";
            case Result.MISS -> "miss";
            case Result.ITEM -> reads ? "hit" : "done";
            case Result.NOT_FOUND -> reads ? "miss" : "not_found";
            case Result.STORED, Result.DELETED, Result.TOUCHED, Result.OK, Result.NUMBER -> "done";
            default -> Result.name(code).toLowerCase(Locale.ROOT);
        };
    }

    public void reset() {
        Arrays.fill(counts, 0);
        refusedWithoutMemory = 0;
    }

    public void report(BiConsumer<String, Long> stat) {
        for (Stat each : Stat.values()) {
            stat.accept(each.name().toLowerCase(Locale.ROOT), counts[each.ordinal()]);
        }
        stat.accept("curr_waiters", waiters);
    }
}
