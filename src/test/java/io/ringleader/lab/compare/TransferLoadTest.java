package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ringleader.lab.bench.Bank;
import io.ringleader.lab.compare.TransferLoad.Result;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferLoadTest {
    /** A bank for one client, with the faults that a test chooses. Each attempt takes 100 ms. */
    private static final class FaultyBank implements Bank {
        private final Map<String, Account> stored = new HashMap<>();
        private int attemptsPerTransfer = 1;
        private int writesPerTransfer = 2;
        private long attempts;

        @Override
        public void open(List<String> keys, long balance) {
            keys.forEach(key -> stored.put(key, new Account(key, balance, 1)));
        }

        @Override
        public List<Account> read(List<String> keys) {
            return keys.stream().map(stored::get).toList();
        }

        @Override
        public Optional<List<Account>> writeOrReread(List<Account> accounts) {
            if (++attempts % attemptsPerTransfer != 0) {
                return Optional.of(read(accounts.stream().map(Account::key).toList()));
            }
            accounts.subList(0, writesPerTransfer).forEach(account -> stored.put(account.key(), account));
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    private final FaultyBank bank = new FaultyBank();

    private Result run() throws IOException, InterruptedException {
        return new TransferLoad(client -> bank, "account", 250, () -> bank.attempts * 100_000_000).run(1, 7, 1, 2);
    }

    @Test
    void onlySuccessfulAttemptsAfterTheLeadInCount() throws Exception {
        bank.attemptsPerTransfer = 2;
        assertThat(run().perSecond()).isEqualTo(5);
    }

    @Test
    void aTransferThatEndsAfterTheTurnCountsOnlyForTheLatency() throws Exception {
        bank.attemptsPerTransfer = 40;
        Result result = run();
        assertThat(result.perSecond()).isZero();
        assertThat(result.p99Millis()).isCloseTo(4_000, within(10.0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLostOrPartialTransferFailsTheTurn(int writes) {
        bank.writesPerTransfer = writes;
        assertThatThrownBy(this::run).hasMessageContaining("but the acknowledged transfers leave");
    }

    @Test
    void aTurnEndsEvenIfAllAttemptsAreRefused() {
        bank.attemptsPerTransfer = Integer.MAX_VALUE;
        assertThatThrownBy(this::run).hasMessageContaining("still refused 20 s after the turn");
    }
}
