package io.ringleader.node.link;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.ChannelIds;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Knows which ids of proxies are in use, and chooses the id and the incarnation for a new proxy. The pool reuses ids, because the
 * channels of an id never expire: each partition keeps the number of each channel's last batch for good.
 *
 * <p>Safety depends only on the incarnation. It consists of the term of partition 0 and a counter of that term's only leader,
 * so it is unique. Suppose a proxy is frozen, and the pool lends its id again with a higher incarnation. A partition that has
 * applied a batch of the new holder refuses all batches of the former holder, which then exits. So the rest of this class only
 * makes it rare that a living proxy loses its id.
 */
final class IdPool {
    private static final int COUNTER_BITS = 30;

    /** An id is free when no node has had a link with it for a minute. */
    private static final int RESERVED_TICKS = 600;

    /** See {@link #chooseUnknown}. The two numbers have no common divisor, so 128 terms make 128 different choices. */
    private static final int CHOICES = 128;

    private static final int STRIDE = 37;

    private final IntPredicate isOfNode;
    private final RandomGenerator random;

    /** By id: the last tick at which the id was in use. This map keeps the free ids, too. */
    private final Map<Integer, Long> lastUses = new HashMap<>();

    private long ticks;
    private long counter;

    IdPool(IntPredicate isOfNode, RandomGenerator random) {
        this.isOfNode = isOfNode;
        this.random = random;
    }

    /**
     * Called only while this node hears of some proxy. Suppose the network cuts off all proxies for an hour: their ids are still
     * reserved afterwards.
     */
    void tick(Collection<Integer> linked) {
        ticks++;
        linked.forEach(this::onUse);
    }

    void onUse(int id) {
        lastUses.put(id, ticks);
    }

    void onUse(BitSet ids) {
        ids.stream().forEach(bit -> onUse(ChannelIds.FIRST_PROXY + bit));
    }

    /** A node may have an id of the pool, too. Then no proxy gets this id. */
    boolean isForProxies(int id) {
        return ChannelIds.mayBeProxy(id) && !isOfNode.test(id);
    }

    private boolean isReserved(int id) {
        Long last = lastUses.get(id);
        return last != null && ticks - last <= Marks.size("ticks until the id of a proxy is free", 5, RESERVED_TICKS);
    }

    BitSet used() {
        return toBits(lastUses.keySet().stream().filter(this::isReserved).toList());
    }

    /** Returns the ids as messages contain them. */
    static BitSet toBits(Collection<Integer> ids) {
        BitSet bits = new BitSet();
        ids.forEach(id -> bits.set(id - ChannelIds.FIRST_PROXY));
        return bits;
    }

    /**
     * Takes a free id; empty if all ids are in use. Prefers an id whose holder this node has seen vanish, so that few ids ever
     * have channels.
     *
     * @param term a term in which this process has led partition 0
     */
    OptionalInt take(BitSet usedElsewhere, long term) {
        int[] free = IntStream.range(0, Marks.size("ids of proxies", 2, ChannelIds.PROXIES))
                .filter(bit -> !usedElsewhere.get(bit))
                .map(bit -> ChannelIds.FIRST_PROXY + bit)
                .filter(id -> !isReserved(id) && isForProxies(id))
                .toArray();
        if (free.length == 0) {
            return OptionalInt.empty();
        }
        int id = IntStream.of(free).filter(lastUses::containsKey).findFirst().orElse(chooseUnknown(free, term));
        onUse(id);
        return OptionalInt.of(id);
    }

    /**
     * Chooses among ids of which this node has never heard. Suppose the node restarts while a proxy is paused: the id of this
     * proxy looks free. If each leader began with the lowest id, the next proxy would get exactly this id. So each term begins at
     * another place. The choice is among the lowest free ids, because otherwise many restarts would use up the whole pool.
     */
    private static int chooseUnknown(int[] free, long term) {
        return free[(int) (term % CHOICES * STRIDE % Math.min(CHOICES, free.length))];
    }

    /**
     * Returns a new incarnation. The counter begins at a random number, because a cluster repeats its terms if all its machines
     * are restored from snapshots. The counter is even, because the {@link LeftoverSweep} may fence off a proxy with the next
     * odd number.
     *
     * @param term a term in which this process has led partition 0
     */
    long nextIncarnation(long term) {
        counter = counter == 0 ? 2 * random.nextLong(1, 1L << (COUNTER_BITS - 3)) : counter + 2;
        require(counter >> COUNTER_BITS == 0, "the incarnations of two terms do not overlap");
        return (term << COUNTER_BITS) + counter;
    }
}
