package io.ringleader.jepsen;

import io.ringleader.verify.linearizability.Operation.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Clients transfer money between the accounts of a bank, which are in several partitions. Each transfer is a
 * transaction, so the sum of all balances never changes. Plain commands append notes to the balances. An audit is a
 * transaction that records the sum. It takes effect only if no balance has changed since the client read the balances.
 * {@link BankCheck} checks the sums.
 */
final class Bank implements Workload {
    static final String PREFIX = "bank";
    /** The end of the key that contains the results of audits. */
    static final String AUDIT = ".audit";

    static final long OPENED_WITH = 100;
    static final int ACCOUNTS = 5;

    private final KeyPool pool = new KeyPool(PREFIX, 3, 100);
    private final AtomicLong notes = new AtomicLong();

    static long balance(String value) {
        return Long.parseLong(value.split(" ")[0]);
    }

    private static List<String> accounts(String bank) {
        return IntStream.range(0, ACCOUNTS)
                .mapToObj(account -> bank + "." + account)
                .toList();
    }

    /** Makes every written value unique. */
    private String note() {
        return " " + notes.incrementAndGet();
    }

    @Override
    public Invocation next(Random random, Memory memory) {
        Map<String, String> seen = new TreeMap<>(memory.values);
        memory.values.clear();
        if (seen.size() == ACCOUNTS) {
            if (seen.values().stream().allMatch(String::isEmpty)) {
                return open(seen);
            } else if (seen.values().stream().noneMatch(String::isEmpty)) {
                return random.nextInt(3) == 0 ? audit(seen, memory) : transfer(seen, random, memory);
            }
        }
        String bank = pool.pick(random).key();
        return random.nextInt(5) == 0
                ? Invocation.append(accounts(bank).get(random.nextInt(ACCOUNTS)), note())
                : Invocation.read(accounts(bank));
    }

    private Invocation open(Map<String, String> seen) {
        return Invocation.transaction(
                seen.keySet().stream()
                        .map(account -> Invocation.add(account, OPENED_WITH + note()))
                        .toList(),
                Map.of());
    }

    private Invocation transfer(Map<String, String> seen, Random random, Memory memory) {
        List<String> accounts = List.copyOf(seen.keySet());
        int source = random.nextInt(ACCOUNTS);
        int target = (source + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        long amount = random.nextInt((int) balance(seen.get(accounts.get(source))) + 1);
        return Invocation.transaction(
                List.of(
                        change(accounts.get(source), -amount, seen, memory),
                        change(accounts.get(target), amount, seen, memory)),
                Map.of());
    }

    private Invocation change(String account, long by, Map<String, String> seen, Memory memory) {
        return Invocation.cas(account, balance(seen.get(account)) + by + note(), memory.casIds.get(account));
    }

    private Invocation audit(Map<String, String> seen, Memory memory) {
        Map<String, Long> compared = new LinkedHashMap<>();
        seen.keySet().forEach(account -> compared.put(account, memory.casIds.get(account)));
        long sum = seen.values().stream().mapToLong(Bank::balance).sum();
        String bank = bankOf(compared.keySet().iterator().next());
        return Invocation.transaction(List.of(Invocation.set(bank + AUDIT, sum + note(), 0)), compared);
    }

    static String bankOf(String key) {
        return key.substring(0, key.indexOf('.'));
    }

    @Override
    public void heard(Invocation request, List<Heard> heard, Memory memory) {
        if (request.function().equals(Invocation.READ)) {
            memory.read(request, heard);
        } else if (heard.get(0).outcome() == Outcome.UNKNOWN) {
            pool.outcomeUnknown(bankOf(request.key(0)));
        }
    }

    @Override
    public List<String> keys() {
        return pool.all().stream()
                .flatMap(bank -> IntStream.rangeClosed(0, ACCOUNTS)
                        .mapToObj(place -> place == ACCOUNTS
                                ? bank + AUDIT
                                : accounts(bank).get(place)))
                .toList();
    }
}
