package io.ringleader.gateway.session;

/**
 * Decides which plain commands may join a step under {@code --order key}. Such a step has reads and writes for all
 * partitions. A command waits only in these cases:
 *
 * <ul>
 * <li>An unanswered command has the same key, and one of the two commands is a read and the other a write. The router
 *     keeps the order only among the reads of a partition, and among its writes. Moreover, a {@linkplain RepeatedReads
 *     repeated read} must not see a later write.
 * <li>An unanswered {@code gat} has the same key, because the {@code gat} may be {@linkplain RepeatedGats repeated}.
 * <li>The step would have both a read and a {@code gat}. Suppose the first command is repeated, and waits for memory: a
 *     later value would keep its own memory meanwhile.
 * <li>A line such as {@code mn} is unanswered, and the command could not pass this line in the default order either.
 * </ul>
 *
 * <p>Here {@code gat} stands for each write that returns a value.
 */
final class KeyOrder {
    private static final long NONE = -1;
    /** A new table has at least this many slots for each command of the queue. */
    private static final int SLOTS_PER_COMMAND = 3;

    private final CommandQueue queue;
    private final PipelineOrder pipelineOrder;

    private boolean hasReads;
    private boolean hasWrites;
    private boolean hasGats;
    /** The number of the last line in this step, apart from the {@code END} of a get. */
    private long barrier = NONE;

    /**
     * A hash table with linear probing, which finds the last command of each key. A slot has 0 if it is free, and
     * otherwise 1 + the command's distance from {@link #base}. Null as long as the step has only one kind of commands.
     */
    private int[] table;

    private long base;
    /** The table has the commands from {@link #base} up to this number. */
    private long listed;

    KeyOrder(CommandQueue queue, PipelineOrder pipelineOrder) {
        this.queue = queue;
        this.pipelineOrder = pipelineOrder;
    }

    /** Begins a new step. */
    void clear() {
        hasReads = false;
        hasWrites = false;
        hasGats = false;
        barrier = NONE;
        table = null;
    }

    void add(Command command) {
        hasReads |= !command.isWrite();
        hasWrites |= command.isWrite();
        hasGats |= command.isWriteWithValue();
    }

    void addLine(Command line, long number) {
        barrier = line.endsKeys ? barrier : number;
    }

    /** Whether the first command behind the step may join the step. The first key of a get decides for all its keys. */
    boolean admits(long number) {
        Command next = queue.get(number);
        if (pipelineOrder.hasTransactions() || (next.isWrite() ? next.isWriteWithValue() && hasReads : hasGats)) {
            return false;
        }
        if (barrier >= queue.head() && (hasGats || !pipelineOrder.admits(next))) {
            return false;
        }
        boolean mayConflict = next.isWrite() ? hasReads || hasGats : hasWrites;
        boolean isDecided = next.get != null && next.get.isSentWhole() && number > next.get.first;
        return !mayConflict || isDecided || hasNoConflict(number);
    }

    private boolean hasNoConflict(long number) {
        listUpTo(number);
        MultiKeyGet get = queue.get(number).get;
        long end = get != null && get.isSentWhole() ? get.end : number + 1;
        for (long each = number; each < end && queue.has(each); each++) {
            Command next = queue.get(each);
            Command last = commandIn(slotOf(next.keyHash()));
            if (last != null && (last.isWrite() != next.isWrite() || last.isWriteWithValue())) {
                return false;
            }
        }
        return true;
    }

    // ---- the table

    /** Adds the commands before this number. Begins a new table if half of the slots might be taken. */
    private void listUpTo(long end) {
        if (table == null || end - base > table.length / 2) {
            table = new int[2 * Integer.highestOneBit(SLOTS_PER_COMMAND * queue.size())];
            base = queue.head();
            listed = base;
        }
        for (listed = Math.max(listed, queue.head()); listed < end; listed++) {
            Command command = queue.get(listed);
            if (command.type == Command.Type.PLAIN) {
                table[slotOf(command.keyHash())] = 1 + (int) (listed - base);
            }
        }
    }

    /** Returns the slot with an unanswered command for this key, or otherwise a free slot. */
    private int slotOf(long keyHash) {
        int mask = table.length - 1;
        for (int slot = Long.hashCode(keyHash) & mask; ; slot = (slot + 1) & mask) {
            Command command = commandIn(slot);
            if (command == null ? table[slot] == 0 : command.keyHash() == keyHash) {
                return slot;
            }
        }
    }

    /** Returns null if the slot is free, or its command was answered. */
    private Command commandIn(int slot) {
        long number = base + table[slot] - 1;
        return queue.has(number) ? queue.get(number) : null;
    }
}
