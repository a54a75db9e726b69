package io.ringleader.gateway.transaction;

import io.ringleader.mark.Marks;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides in which order the attempts of one transaction ask their participants. Usually they ask all at once. */
final class PrepareOrder {
    /**
     * From this attempt on, the coordinator asks the lowest contended partition before the other participants.
     * Suppose two transactions need the same keys in two partitions. If each transaction locks one of the keys, neither
     * gets both, and both have to try again. In this order, both transactions need the same key first, and only
     * the transaction that gets this key goes on to the other key.
     */
    private static final int ORDERLY_FROM = 4;

    /** A partition no longer counts as contended if this many attempts in a row have met locks only in higher partitions. */
    private static final int CALM_ATTEMPTS = 4;

    private static final int[] NONE = {};

    private final TransactionPlan plan;
    /** The partitions in which an attempt has met a lock. {@link #forgetLowestIfCalm} removes a partition again. */
    private final BitSet contended = new BitSet(0);

    /**
     * The partitions that were too slow for the last attempt. The next attempt asks them first. Suppose partition 1 is near,
     * and partition 2 needs two seconds: if a proxy asked both at once, it would always withdraw the vote of partition 1.
     */
    private int[] slow = NONE;

    private int attempt = 1;
    private int calmAttempts;
    /** Whether an attempt has locked some keys in vain. Until then, the order would gain nothing. */
    private boolean hasLockedInVain;

    /** Whether the last attempt has met a lock. */
    private boolean wasBusy;

    PrepareOrder(TransactionPlan plan) {
        this.plan = plan;
    }

    /** @param wasTooSlow whether a late vote would probably be too late for the next attempt, too */
    void onDead(TransactionAttempt dead, boolean wasTooSlow, long voteWaitNanos) {
        forgetLowestIfCalm(dead);
        dead.busy().forEach(contended::set);
        slow = wasTooSlow && dead.refusedKey() == null ? dead.late(voteWaitNanos) : NONE;
        wasBusy = dead.busy().findAny().isPresent();
        hasLockedInVain |= dead.hasLocked() && wasBusy;
        attempt++;
    }

    /**
     * Suppose a backup has once paused partitions 1 and 2, but only partition 2 has rivals. If partition 1 stayed first, each
     * attempt would reach partition 2 a round trip after its key has become free.
     */
    private void forgetLowestIfCalm(TransactionAttempt dead) {
        int lowest = contended.nextSetBit(0);
        boolean isCalm = lowest >= 0 && dead.busy().min().orElse(lowest) > lowest;
        calmAttempts = isCalm ? calmAttempts + 1 : 0;
        if (calmAttempts == CALM_ATTEMPTS) {
            contended.clear(lowest);
            calmAttempts = 0;
        }
    }

    /**
     * Returns groups of partitions. The attempt asks one group after the other, and no partition twice.
     *
     * @param isCrowded whether a transaction of this gateway has recently had to insist on its turn
     * @param mayTimeOut whether few attempts are left. Then the name does not wait for contended keys, so that an error can say "not applied"
     */
    List<int[]> next(IntPredicate isSilent, boolean isCrowded, boolean mayTimeOut) {
        int[] partitions = plan.partitions();
        if (partitions.length == 1) {
            return List.of(partitions);
        }
        if (slow.length > 0) {
            return List.of(slow, partitions);
        }
        int[] silent = Arrays.stream(partitions).filter(isSilent).toArray();
        if (silent.length > 0) {
            return silentFirst(silent);
        }
        return isOrderly(isCrowded) ? List.of(firstGroup(mayTimeOut), partitions) : List.of(partitions);
    }

    /**
     * In a crowd, a transaction becomes orderly earlier, because its useless locks would defeat older rivals. But a
     * transaction that expects versions stays fast, because any commit of a rival would refuse it.
     */
    private boolean isOrderly(boolean isCrowded) {
        int from = Marks.size("first orderly attempt", 1, ORDERLY_FROM);
        boolean isEarly = isCrowded && plan.versioned.isEmpty();
        return (attempt >= from || isEarly) && (hasLockedInVain || from == 1);
    }

    /**
     * Returns the partitions that an orderly attempt asks first. All other participants follow at once, so even a wide
     * transaction needs only two round trips.
     *
     * <p>The participant that stores the transaction's name usually comes first, too, because its vote can end the transaction.
     * But if that participant is contended, it comes second while the transaction loses to rivals. Otherwise its useless
     * locks would defeat the rival that has won the lowest partition.
     */
    private int[] firstGroup(boolean mayTimeOut) {
        int lowest = contended.isEmpty() ? plan.partitions()[0] : contended.nextSetBit(0);
        int name = plan.nameIn();
        boolean asksName = name != TransactionPlan.NO_NAME && (!contended.get(name) || !wasBusy || mayTimeOut);
        return asksName ? new int[] {name, lowest} : new int[] {lowest};
    }

    /**
     * Asks one participant after the other. First comes the participant that stores the transaction's name. Next come the
     * participants that do not answer now. If they came last, the keys of all other participants would stay locked while the
     * coordinator waits. For the same reason, the participants with contended keys follow.
     */
    private List<int[]> silentFirst(int[] silent) {
        IntStream name = IntStream.of(plan.nameIn()).filter(partition -> partition != TransactionPlan.NO_NAME);
        return Stream.of(name, Arrays.stream(silent), contended.stream(), Arrays.stream(plan.partitions()))
                .flatMapToInt(each -> each)
                .distinct()
                .mapToObj(partition -> new int[] {partition})
                .toList();
    }
}
