package io.ringleader.lab.bench;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** One connection to a system that keeps accounts. Each method waits for its answer. Not thread-safe. */
public interface Bank extends Closeable {
    /** The most accounts in one call. By default, etcd allows 128 operations in a transaction. */
    int ACCOUNTS_MAX = 100;

    /** @param version the cas id or the revision of the account when it was read */
    record Account(String key, long balance, long version) {
        public Account plus(long amount) {
            return new Account(key, balance + amount, version);
        }
    }

    /** Creates or overwrites accounts. */
    void open(List<String> keys, long balance) throws IOException;

    /** Reads each account linearizably, and returns the accounts in the order of the keys. */
    List<Account> read(List<String> keys) throws IOException;

    /**
     * Writes the balances in one transaction, if all accounts still have these versions.
     *
     * @return empty if the transaction took effect; otherwise the current accounts, for the next attempt
     */
    Optional<List<Account>> writeOrReread(List<Account> accounts) throws IOException;

    /** Moves 1 in a single request. Returns false, and does nothing, if the clients of this bank must read first. */
    default boolean tryToMoveWithoutReading(String source, String target) throws IOException {
        return false;
    }
}
