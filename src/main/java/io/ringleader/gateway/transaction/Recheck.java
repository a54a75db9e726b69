package io.ringleader.gateway.transaction;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.transaction.TransactionPlan.Key;
import io.ringleader.mark.Marks;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads the keys for which a transaction has a rival. Unlike a PREPARE, a read waits for the rival's lock, and locks
 * nothing. If the rival has changed a cas id that the transaction needs, the transaction is refused without another
 * attempt. All earlier attempts are dead, so this linearizable read is the transaction's place in the serial order.
 *
 * <p>The reads fetch no values, and count in the budget of the transactions. A key without room there is not read.
 */
final class Recheck implements ResultHandler {
    /** The memory of a read and its result, apart from the key in both. */
    private static final long READ_BYTES = 192;

    private static final int NAME = -1;

    /**
     * @param stale a key for which the transaction must be refused
     * @param versions the cas ids of the keys that were read; 0 for a missing item
     * @param wereFree whether each key was read, and no read is known to have met a lock
     * @param hasReserved whether a read through the log has met a lock
     */
    record Finding(Optional<Key> stale, Map<Key, Long> versions, boolean wereFree, boolean hasReserved) {}

    private record Read(byte[] key, long keyHash) implements Encodable {
        @Override
        public void encode(ByteWriter out) {
            new ItemCommand().fetch().with(Options.UNSEEN).writeTo(out, key, 0, key.length);
        }
    }

    private final Router router;
    private final Budget.Claim claim;
    private final List<Key> keys;

    // Both are null after the end. Reads may outlast the transaction, and must not keep its values in memory.
    private TransactionPlan plan;
    private Consumer<Finding> then;

    /** The partitions that have neither answered nor stopped a read through the log. */
    private final BitSet reserving = new BitSet(0);

    private boolean hasReserved;
    private int inFlight;
    private int missingReads;
    private final Map<Key, Long> versions = new HashMap<>();
    private Optional<Key> changed = Optional.empty();

    /** @param then called once. Without a stale key, it must not call the router if the transaction insists */
    Recheck(Router router, Budget budget, TransactionPlan plan, List<Key> keys, Consumer<Finding> then) {
        this.router = router;
        this.plan = plan;
        this.keys = keys;
        this.then = then;
        claim = budget.claim();
    }

    /**
     * @param reserves whether to send the read of a key through the log, too. There the read changes nothing, but it waits for the
     *     lock like a plain write, so the partition refuses the rival's next transaction. Suppose each PREPARE of the rival
     *     follows directly behind its previous COMMIT: otherwise the key would never be free for long enough
     */
    void begin(Predicate<Key> reserves) {
        for (int i = 0; i < keys.size(); i++) {
            if (reserves.test(keys.get(i)) && tryToAsk(keys.get(i), true, i)) {
                Marks.reached("a transaction insists on its turn");
                reserving.set(keys.get(i).partition());
            }
            missingReads += tryToAsk(keys.get(i), false, i) ? 1 : 0;
        }
        endIfDue();
    }

    /** Reads only the name, because a vote has already shown that the first key has another cas id. */
    void beginAfterRefusal() {
        changed = Optional.of(keys.get(0));
        refuseUnlessRepeated();
    }

    /**
     * A reservation ends when the router repeats the stopped read, so the PREPARE must follow directly. Suppose the
     * transaction waited for the result of that read: the rival would always take the key first.
     */
    private void endIfDue() {
        if (changed.isEmpty() && reserving.isEmpty() && (hasReserved || missingReads == 0)) {
            stopWaiting();
        }
    }

    @Override
    public void onStopped(boolean write, long slot) {
        if (write) {
            hasReserved = true;
            onReachedLog(slot);
        }
    }

    private void onReachedLog(long slot) {
        reserving.clear(keys.get((int) slot).partition());
        endIfDue();
    }

    private boolean tryToAsk(Key key, boolean throughLog, int slot) {
        byte[] bytes = plan.bytesOf(key);
        if (!claim.growIfSpare(claim.bytes() + READ_BYTES + 2L * bytes.length)) {
            return false;
        }
        inFlight++;
        router.ask(key.partition(), throughLog, new Read(bytes, key.hash()), READ_BYTES + bytes.length, 0, this, slot);
        return true;
    }

    @Override
    public boolean isIndependent() {
        return true;
    }

    @Override
    public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
        if (write) {
            onReachedLog(slot);
        } else if (then != null) {
            ResultReader found = ResultReader.first(results, offset, end);
            boolean isMiss = found.code() == Result.MISS;
            if (slot == NAME) {
                end(isMiss ? changed : Optional.empty());
            } else if (changed.isEmpty()) {
                onVersion(keys.get((int) slot), isMiss ? 0 : found.cas());
            }
        }
        onAnswered();
    }

    private void onVersion(Key key, long cas) {
        missingReads--;
        versions.put(key, cas);
        if (key.neededCas() != 0 && key.neededCas() != cas) {
            changed = Optional.of(key);
            refuseUnlessRepeated();
        } else {
            endIfDue();
        }
    }

    /**
     * Suppose an earlier request with the same name has changed the key: then the client must hear of a success. That
     * request has locked or stored the name before it changed the key, so a read that begins now finds the name.
     */
    private void refuseUnlessRepeated() {
        if (plan.name().isEmpty()) {
            end(changed);
        } else if (!tryToAsk(plan.name().get(), false, NAME)) {
            stopWaiting();
        }
    }

    @Override
    public void onFailure(boolean write, long slot, String reason, boolean uncertain) {
        stopWaiting();
        onAnswered();
    }

    private void onAnswered() {
        if (--inFlight == 0) {
            claim.release();
        }
    }

    /** Ends without a refusal, so the next attempt decides. Does nothing after the end. */
    void stopWaiting() {
        end(Optional.empty());
    }

    private void end(Optional<Key> stale) {
        Consumer<Finding> once = then;
        then = null;
        plan = null;
        if (once != null) {
            // A read through the log has no result if its lock is too old, even if the key is still readable.
            boolean wereFree = !hasReserved && reserving.isEmpty() && versions.size() == keys.size();
            once.accept(new Finding(stale, versions, wereFree, hasReserved));
        }
    }
}
