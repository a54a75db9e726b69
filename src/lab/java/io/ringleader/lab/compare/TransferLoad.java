package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Bank;
import io.ringleader.lab.bench.Bank.Account;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * One turn of clients that move money between random accounts. Each client has a thread, and repeats a transfer until it
 * succeeds. Afterwards, each balance must match the acknowledged transfers, so the sum must be unchanged, too.
 */
final class TransferLoad {
    private static final long FIRST_BALANCE = 1_000_000;

    /** @param p99Millis with all attempts of a transfer, even if the transfer ends after the turn */
    record Result(double perSecond, double p99Millis) {}

    interface Connector {
        Bank connect(int client) throws IOException;
    }

    private final Connector connector;
    private final List<String> keys;
    private final LongSupplier nanoClock;
    private final Map<String, Long> moved = new ConcurrentHashMap<>();
    private final Histogram latencies = new SynchronizedHistogram(3);
    private final AtomicLong finishedInTime = new AtomicLong();

    TransferLoad(Connector connector, String keyPrefix, int accounts, LongSupplier nanoClock) {
        this.connector = connector;
        this.nanoClock = nanoClock;
        keys = IntStream.range(0, accounts).mapToObj(i -> keyPrefix + i).toList();
    }

    /** @throws IOException if a client gets an error, or if a balance is wrong */
    Result run(int clients, long seed, double leadInSeconds, double seconds) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try (Bank bank = connector.connect(0)) {
            for (List<String> batch : batches()) {
                bank.open(batch, FIRST_BALANCE);
            }
            long beginNanos = nanoClock.getAsLong() + (long) (leadInSeconds * 1e9);
            long endNanos = beginNanos + (long) (seconds * 1e9);
            List<Callable<Void>> work = IntStream.range(0, clients)
                    .<Callable<Void>>mapToObj(client -> () -> {
                        runClient(client, new SplittableRandom(seed * clients + client), beginNanos, endNanos);
                        return null;
                    })
                    .toList();
            for (Future<Void> client : threads.invokeAll(work)) {
                client.get();
            }
            checkBalances(bank);
        } catch (ExecutionException e) {
            throw new IOException("A transfer has failed. " + e.getCause().getMessage(), e);
        } finally {
            threads.shutdown();
        }
        return new Result(finishedInTime.get() / seconds, latencies.getValueAtPercentile(99) / 1e6);
    }

    private void runClient(int client, SplittableRandom random, long beginNanos, long endNanos) throws IOException {
        try (Bank bank = connector.connect(client)) {
            long nowNanos = nanoClock.getAsLong();
            while (nowNanos - endNanos < 0) {
                long sentNanos = nowNanos;
                int source = random.nextInt(keys.size());
                int target = (source + random.nextInt(1, keys.size())) % keys.size();
                transfer(bank, keys.get(source), keys.get(target), endNanos + ZonedCluster.PATIENCE.toNanos());
                nowNanos = nanoClock.getAsLong();
                if (nowNanos - beginNanos > 0) {
                    latencies.recordValue(nowNanos - sentNanos);
                    finishedInTime.addAndGet(nowNanos - endNanos <= 0 ? 1 : 0);
                }
            }
        }
    }

    private void transfer(Bank bank, String source, String target, long deadlineNanos) throws IOException {
        Optional<List<Account>> read = bank.tryToMoveWithoutReading(source, target)
                ? Optional.empty()
                : Optional.of(bank.read(List.of(source, target)));
        while (read.isPresent()) {
            if (nanoClock.getAsLong() - deadlineNanos > 0) {
                throw new IOException(
                        "It is still refused " + ZonedCluster.PATIENCE.toSeconds() + " s after the turn.");
            }
            List<Account> pair = read.get();
            read = bank.writeOrReread(List.of(pair.get(0).plus(-1), pair.get(1).plus(1)));
        }
        moved.merge(source, -1L, Long::sum);
        moved.merge(target, 1L, Long::sum);
    }

    private void checkBalances(Bank bank) throws IOException {
        for (List<String> batch : batches()) {
            List<Account> accounts = bank.read(batch);
            for (int i = 0; i < batch.size(); i++) {
                long expected = FIRST_BALANCE + moved.getOrDefault(batch.get(i), 0L);
                if (accounts.get(i).balance() != expected) {
                    throw new IOException("The balance of %s is %d, but the acknowledged transfers leave %d."
                            .formatted(batch.get(i), accounts.get(i).balance(), expected));
                }
            }
        }
    }

    private List<List<String>> batches() {
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += Bank.ACCOUNTS_MAX) {
            batches.add(keys.subList(from, Math.min(keys.size(), from + Bank.ACCOUNTS_MAX)));
        }
        return batches;
    }
}
