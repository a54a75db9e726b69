package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.memcached.RequestHandler.Kind;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which commands of a connection may be in flight together. There are three possibilities:
 *
 * <ul>
 * <li>All are writes to the same partition. The router keeps their order.
 * <li>All are in the same group, see {@link Command#group}. They may take effect in any order.
 * <li>All are transactions, and no two of them have a key in common. They may take effect in any order, too. This
 *     matters because many client libraries share one connection among all threads of a program.
 * </ul>
 *
 * <p>With {@code --order key}, a step may have more plain commands, see {@link KeyOrder}.
 */
final class PipelineOrder {
    private boolean hasCommands;
    private boolean isOneGroup;
    private boolean isOnePartition;
    private Kind kind;
    private long group;
    private int partition;

    private boolean hasTransactions;
    /** The keys of all transactions that have not ended. */
    private final Set<Long> keyHashes = new HashSet<>();

    /** Begins a new step. */
    void clear() {
        expect(keyHashes.isEmpty(), "a step ends after all its transactions");
        hasCommands = false;
        hasTransactions = false;
    }

    boolean admits(Command next) {
        return !hasTransactions && (isInGroup(next) || isInPartition(next));
    }

    /** Adds a plain command that this object {@link #admits}. */
    void add(Command next) {
        expect(!hasTransactions, "a step has either transactions or plain commands");
        isOneGroup = isInGroup(next);
        isOnePartition = isInPartition(next);
        kind = next.kind;
        group = next.group;
        partition = next.partition;
        hasCommands = true;
    }

    boolean isInGroup(Command next) {
        return !hasCommands || (isOneGroup && next.kind == kind && next.group == group);
    }

    private boolean isInPartition(Command next) {
        return next.isWrite() && (!hasCommands || (isOnePartition && next.partition == partition));
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    boolean admitsTransaction(Set<Long> keys) {
        return !hasCommands && Collections.disjoint(keyHashes, keys);
    }

    void addTransaction(Set<Long> keys) {
        audit(() -> keys.stream().noneMatch(keyHashes::contains), "transactions in flight together share no key");
        hasTransactions = true;
        keyHashes.addAll(keys);
    }

    /** Called when a transaction has ended. From now on, other transactions with these keys may begin. */
    void release(Set<Long> keys) {
        keys.forEach(keyHashes::remove);
    }
}
