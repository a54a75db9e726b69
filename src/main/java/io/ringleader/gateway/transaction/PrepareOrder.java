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
     * From this attempt on, the coordinator asks one participant after the other, in ascending order of the partitions.
     * Suppose two transactions need the same keys in two partitions. If each transaction locks one of the keys, neither
     * gets both, and both have to try again. In ascending order, both transactions need the same key first, and only
     * the transaction that gets this key goes on to the other key.
     */
    private static final int ORDERLY_FROM = 4;

    private static final int[] NONE = {};

    private final TransactionPlan plan;
    /** The partitions in which an attempt has met a lock. */
    private final BitSet contended = new BitSet(0);

    /**
     * The partitions that were too slow for the last attempt. The next attempt asks them first. Suppose partition 1 is near,
     * and partition 2 needs two seconds: if a proxy asked both at once, it would always withdraw the vote of partition 1.
     */
    private int[] slow = NONE;

    private int attempt = 1;
    /** Whether an attempt has locked some keys in vain. Until then, the order would gain nothing. */
    private boolean hasLockedInVain;

    /** Whether the last attempt has met a lock. */
    private boolean wasBusy;

    PrepareOrder(TransactionPlan plan) {
        this.plan = plan;
    }

    /** @param wasTooSlow whether a late vote would probably be too late for the next attempt, too */
    void onDead(TransactionAttempt dead, boolean wasTooSlow, long voteWaitNanos) {
        dead.busy().forEach(contended::set);
        slow = wasTooSlow && dead.refusedKey() == null ? dead.late(voteWaitNanos) : NONE;
        wasBusy = dead.busy().findAny().isPresent();
        hasLockedInVain |= dead.hasLocked() && wasBusy;
        attempt++;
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
        boolean isCompeting = wasBusy && silent.length == 0 && !mayTimeOut;
        return silent.length > 0 || isOrderly(isCrowded) ? oneByOne(silent, isCompeting) : List.of(partitions);
    }

    /**
     * In a crowd, a transaction with few participants becomes orderly earlier, because its useless locks would defeat older
     * rivals. But a transaction that expects versions stays fast, because any commit of a rival would refuse it.
     */
    private boolean isOrderly(boolean isCrowded) {
        int from = Marks.size("first orderly attempt", 1, ORDERLY_FROM);
        boolean isEarly = isCrowded && plan.versioned.isEmpty() && attempt >= plan.partitions().length;
        return (attempt >= from || isEarly) && (hasLockedInVain || from == 1);
    }

    /**
     * First comes the participant that stores the transaction's name, because its vote can end the transaction
     * immediately. Next come the participants that do not answer now. If they came last, the keys of all other
     * participants would stay locked while the coordinator waits. For the same reason, the participants with contended
     * keys follow.
     *
     * @param isCompeting whether a contended participant keeps its place even if it stores the name. Otherwise two rivals
     *     would often ask in opposite orders, and each rival would hold the key that the other rival needs
     */
    private List<int[]> oneByOne(int[] silent, boolean isCompeting) {
        IntStream name = IntStream.of(plan.nameIn())
                .filter(partition -> partition != TransactionPlan.NO_NAME)
                .filter(partition -> !(isCompeting && contended.get(partition)));
        return Stream.of(name, Arrays.stream(silent), contended.stream(), Arrays.stream(plan.partitions()))
                .flatMapToInt(each -> each)
                .distinct()
                .mapToObj(partition -> new int[] {partition})
                .toList();
    }
}
