package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Records the transactions of {@link Rivals}, and judges their answers and the reads. Each transaction writes its own number, and no
 * key is ever removed. So a value names its writer, and a condition that is false once stays false.
 */
final class RivalHistory {
    /** The writer of a key that does not exist yet. */
    static final int NOBODY = -1;

    private static final String CONFLICT = "CONFLICT ";
    private static final long NEVER = Long.MAX_VALUE;

    /** @param askedAt the {@linkplain #now moment} at which the client sent the read */
    record Read(String key, int writer, String casId, long askedAt) {}

    private record Version(String key, int writer) {}

    /** One transaction. If it has a name, clients may send several copies of it. */
    final class Transaction {
        final int number = transactions.size();
        private final long sentAt = now();
        private final List<Read> conditions;
        private final List<String> changed;

        /** When a client first learned that the transaction has taken effect. */
        private long doneAt = NEVER;

        private long refusedAt = NEVER;
        /** How many transactions were sent before the refusal. */
        private int sentBeforeRefusal;

        private String refusal = "";
        private boolean isUnknown;

        private Transaction(List<Read> conditions, List<String> changed) {
            this.conditions = conditions;
            this.changed = changed;
        }

        void onAnswer(String answer) {
            if (isSuccess(answer)) {
                onDone();
            } else if (isRefusal(answer) && refusedAt == NEVER) {
                refusedAt = now();
                sentBeforeRefusal = transactions.size();
                refusal = answer;
            }
            isUnknown |= TextClient.isUnknown(answer);
        }

        private void onDone() {
            if (doneAt != NEVER) {
                return;
            }
            doneAt = now();
            for (String key : changed) {
                TreeMap<Long, Transaction> changes = knownChanges.computeIfAbsent(key, _ -> new TreeMap<>());
                if (changes.isEmpty() || changes.lastEntry().getValue().sentAt < sentAt) {
                    changes.put(doneAt, this);
                }
            }
        }

        /** Returns whether this transaction may be the direct successor of the version that the read has found. */
        private boolean mayReplace(Read read) {
            boolean mayBeDone = doneAt != NEVER || (isUnknown && refusedAt == NEVER);
            return mayBeDone
                    && doneAt > read.askedAt
                    && number != read.writer
                    && changed.contains(read.key)
                    && conditions.stream().allMatch(own -> !own.key.equals(read.key) || own.writer == read.writer);
        }

        @Override
        public String toString() {
            return "transaction " + number + ", which changes " + changed + " after " + conditions;
        }
    }

    private final List<Transaction> transactions = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    /**
     * By key, and by the moment at which a client learned of a change of this key: the last transaction that was sent, among all
     * transactions that were known to have changed the key by then.
     */
    private final Map<String, TreeMap<Long, Transaction>> knownChanges = new HashMap<>();

    private Optional<String> staleRead = Optional.empty();
    private long moments;

    static boolean isSuccess(String answer) {
        return answer.equals("STORED") || answer.equals("COMMITTED");
    }

    static boolean isRefusal(String answer) {
        return answer.equals("NOT_STORED") || answer.startsWith(CONFLICT);
    }

    /** Returns a higher number at each call, so that even the events of one millisecond have an order. */
    long now() {
        return ++moments;
    }

    /** Called before a client sends the first copy of a transaction. */
    Transaction begin(List<Read> conditions, List<String> changed) {
        Transaction transaction = new Transaction(conditions, changed);
        transactions.add(transaction);
        return transaction;
    }

    /** Records the successful answer to a {@code gets} of one key. */
    Read onRead(String key, long askedAt, String answer) {
        Read read = TextClient.items(answer).stream()
                .map(item -> new Read(key, Integer.parseInt(item.value()), item.casId(), askedAt))
                .findFirst()
                .orElseGet(() -> new Read(key, NOBODY, "0", askedAt));
        if (read.writer != NOBODY) {
            transactions.get(read.writer).onDone();
        }
        reads.add(read);
        staleRead = staleRead.or(() -> replacerOf(read).map(by -> "A read is stale: " + read + " misses " + by));
        return read;
    }

    /** Returns a transaction that had certainly replaced the version before the client sent this read. */
    private Optional<Transaction> replacerOf(Read read) {
        return Optional.ofNullable(knownChanges.get(read.key))
                .map(changes -> changes.lowerEntry(read.askedAt))
                .map(Map.Entry::getValue)
                .filter(newest -> read.writer == NOBODY || transactions.get(read.writer).doneAt < newest.sentAt);
    }

    /** Describes an answer that the history cannot explain. All requests must have their answers. */
    Optional<String> violation() {
        return wrongRefusal().or(this::doubledEffect).or(this::lostUpdate).or(() -> staleRead);
    }

    private Optional<String> wrongRefusal() {
        for (Transaction each : transactions) {
            if (each.refusedAt != NEVER && each.doneAt != NEVER) {
                return Optional.of("A refused transaction has taken effect: " + each.refusal + " for " + each);
            } else if (each.refusedAt != NEVER && !hasLost(each)) {
                return Optional.of("A transaction is refused without a reason: " + each.refusal + " for " + each);
            }
        }
        return Optional.empty();
    }

    /** A {@code CONFLICT} names its key, so a change of another key is no reason for it. */
    private boolean hasLost(Transaction refused) {
        return refused.conditions.stream()
                .filter(read -> !refused.refusal.startsWith(CONFLICT) || refused.refusal.equals(CONFLICT + read.key))
                .anyMatch(read -> isReplaced(read, refused.sentBeforeRefusal));
    }

    /** Searches the first {@code count} transactions backward, because the winner is usually among the latest of them. */
    private boolean isReplaced(Read read, int count) {
        return IntStream.iterate(count - 1, number -> number >= 0, number -> number - 1)
                .anyMatch(number -> transactions.get(number).mayReplace(read));
    }

    private Optional<String> doubledEffect() {
        Map<Version, Read> firstReads = new HashMap<>();
        for (Read read : reads) {
            Read first = firstReads.putIfAbsent(new Version(read.key, read.writer), read);
            if (first != null && !first.casId.equals(read.casId)) {
                return Optional.of("A transaction has taken effect twice: " + first + " and " + read);
            }
        }
        return Optional.empty();
    }

    private Optional<String> lostUpdate() {
        Map<Version, Transaction> successors = new HashMap<>();
        for (Transaction each : transactions) {
            for (Read read : each.conditions) {
                if (each.doneAt != NEVER && each.changed.contains(read.key)) {
                    Transaction other = successors.put(new Version(read.key, read.writer), each);
                    if (other != null) {
                        return Optional.of("Two transactions have replaced one version: " + other + ", and " + each);
                    }
                }
            }
        }
        return Optional.empty();
    }
}
