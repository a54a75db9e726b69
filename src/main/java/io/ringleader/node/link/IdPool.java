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
 * Lends ids to proxies. Ids are reused, because each partition remembers the last batches of each id forever.
 *
 * <p>Safety depends only on the incarnation. It consists of the term of partition 0 and a counter of that term's only leader,
 * so it is unique. A partition that has seen a higher incarnation refuses the former holder of the id. The timer here only
 * makes it rare that a living proxy loses its id.
 */
final class IdPool {
    private static final int COUNTER_BITS = 30;

    /** An id is free after a minute without a link. The time stands still while the node has no link at all. */
    private static final int RESERVED_TICKS = 600;

    private final IntPredicate isOfNode;
    private final RandomGenerator random;

    /** By id: the tick at which it was last lent or had a link. */
    private final Map<Integer, Long> lastUses = new HashMap<>();

    private long ticks;
    private long counter;

    IdPool(IntPredicate isOfNode, RandomGenerator random) {
        this.isOfNode = isOfNode;
        this.random = random;
    }

    void tick(Collection<Integer> linked) {
        ticks++;
        linked.forEach(this::onUse);
        int reservedTicks = Marks.size("ticks until the id of a proxy is free", 5, RESERVED_TICKS);
        lastUses.values().removeIf(last -> ticks - last > reservedTicks);
    }

    void onUse(int id) {
        lastUses.put(id, ticks);
    }

    /** A node may have an id of the pool, too. Then no proxy gets this id. */
    boolean isForProxies(int id) {
        return ChannelIds.mayBeProxy(id) && !isOfNode.test(id);
    }

    BitSet used() {
        BitSet used = new BitSet();
        lastUses.keySet().forEach(id -> used.set(id - ChannelIds.FIRST_PROXY));
        return used;
    }

    /** Takes the lowest free id; empty if all ids are in use. */
    OptionalInt take(BitSet usedElsewhere) {
        OptionalInt free = IntStream.range(0, Marks.size("ids of proxies", 2, ChannelIds.PROXIES))
                .filter(index -> !usedElsewhere.get(index))
                .map(index -> ChannelIds.FIRST_PROXY + index)
                .filter(id -> !lastUses.containsKey(id) && isForProxies(id))
                .findFirst();
        free.ifPresent(this::onUse);
        return free;
    }

    /**
     * Returns a new incarnation. The counter begins at a random number, because a cluster repeats its terms if all its machines
     * are restored from snapshots. The odd numbers are for {@link ProxyLeftovers}.
     *
     * @param term a term in which this process has led partition 0
     */
    long nextIncarnation(long term) {
        counter = counter == 0 ? 2 * random.nextLong(1, 1L << (COUNTER_BITS - 3)) : counter + 2;
        require(counter >> COUNTER_BITS == 0, "the incarnations of two terms do not overlap");
        return (term << COUNTER_BITS) + counter;
    }
}
