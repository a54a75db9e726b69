package io.ringleader.store.transaction;

import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.TransactionRecord.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The records of one participant, in the order of their ids. A busy partition adds and forgets thousands of records per
 * second. A new record nearly always has the highest number of its coordinator, and a forgotten record has the lowest.
 * Both changes are cheap in a sorted array, so this class keeps the records of each coordinator in such an array. This
 * class is not thread-safe.
 */
final class TransactionRecords {
    /** The records of one incarnation of a coordinator, sorted by {@link TransactionId#number}. */
    private final class OfProcess {
        private static final int MIN_CAPACITY = 16;

        long[] numbers = new long[MIN_CAPACITY];
        TransactionRecord[] records = new TransactionRecord[MIN_CAPACITY];
        int count;

        /** See {@link Arrays#binarySearch(long[], int, int, long)}. */
        int search(long number) {
            // Most new records have the highest number.
            return count == 0 || number > numbers[count - 1]
                    ? -count - 1
                    : Arrays.binarySearch(numbers, 0, count, number);
        }

        void put(TransactionRecord record) {
            int at = search(record.id.number());
            if (at >= 0) {
                records[at] = record;
                return;
            }
            if (count == records.length) {
                numbers = Arrays.copyOf(numbers, 2 * count);
                records = Arrays.copyOf(records, 2 * count);
            }
            int to = -at - 1;
            System.arraycopy(numbers, to, numbers, to + 1, count - to);
            System.arraycopy(records, to, records, to + 1, count - to);
            numbers[to] = record.id.number();
            records[to] = record;
            count++;
        }

        void remove(int at) {
            System.arraycopy(numbers, at + 1, numbers, at, count - at - 1);
            System.arraycopy(records, at + 1, records, at, count - at - 1);
            records[--count] = null;
        }

        /** Removes the matching records with numbers below {@code oldest}. */
        void removeIf(long oldest, Predicate<TransactionRecord> isNeedless) {
            int kept = 0;
            int next = 0;
            for (; next < count && numbers[next] < oldest; next++) {
                if (!isNeedless.test(records[next])) {
                    numbers[kept] = numbers[next];
                    records[kept++] = records[next];
                }
            }
            if (kept < next) {
                System.arraycopy(numbers, next, numbers, kept, count - next);
                System.arraycopy(records, next, records, kept, count - next);
                Arrays.fill(records, count - (next - kept), count, null);
                count -= next - kept;
            }
        }
    }

    /** The records of each incarnation of each coordinator. The keys are ids with the number 0. */
    private final TreeMap<TransactionId, OfProcess> processes = new TreeMap<>();

    private static TransactionId processOf(TransactionId id) {
        return new TransactionId(id.node(), id.incarnation(), 0);
    }

    /** Returns the record of the transaction; null if there is none. */
    TransactionRecord get(TransactionId id) {
        OfProcess process = processes.get(processOf(id));
        int at = process == null ? -1 : process.search(id.number());
        return at < 0 ? null : process.records[at];
    }

    void put(TransactionRecord record) {
        processes.computeIfAbsent(processOf(record.id), id -> new OfProcess()).put(record);
    }

    void remove(TransactionId id) {
        OfProcess process = processes.get(processOf(id));
        process.remove(process.search(id.number()));
        if (process.count == 0) {
            processes.remove(processOf(id));
        }
    }

    /**
     * Forgets the coordinator's transactions with numbers below {@code oldest}. The coordinator has finished them, so
     * no node will ask for their outcome. Also forgets refused transactions of the coordinator's earlier incarnations,
     * because messages of these incarnations cannot arrive any more.
     */
    void forgetFinished(TransactionId id, long oldest) {
        Iterator<Map.Entry<TransactionId, OfProcess>> found = processes
                .subMap(new TransactionId(id.node(), 0, 0), true, processOf(id), true)
                .entrySet()
                .iterator();
        while (found.hasNext()) {
            Map.Entry<TransactionId, OfProcess> each = found.next();
            if (each.getKey().incarnation() < id.incarnation()) {
                each.getValue().removeIf(Long.MAX_VALUE, record -> record.state == State.REFUSED);
            } else {
                each.getValue().removeIf(oldest, record -> !record.isOpen());
            }
            if (each.getValue().count == 0) {
                found.remove();
            }
        }
    }

    /** Forgets the former waiters of the same coordinator and incarnation, up to the number of this id. */
    void forgetFormerWaiters(TransactionId last) {
        processes.computeIfPresent(processOf(last), (id, process) -> {
            process.removeIf(last.number() + 1, TransactionRecord::isFormerWaiter);
            return process.count == 0 ? null : process;
        });
    }

    /** Returns the matching record with the highest number, for each incarnation of each coordinator that has such a record. */
    List<TransactionId> lastOfEachProcess(Predicate<TransactionRecord> matches) {
        return processes.values().stream()
                .flatMap(
                        each -> Arrays.stream(each.records, 0, each.count).filter(matches).reduce((a, b) -> b).stream())
                .map(record -> record.id)
                .toList();
    }

    boolean isEmpty() {
        return processes.isEmpty();
    }

    /** Returns all records in the order of their ids. */
    Collection<TransactionRecord> all() {
        List<TransactionRecord> all = new ArrayList<>();
        processes
                .values()
                .forEach(each -> all.addAll(Arrays.asList(each.records).subList(0, each.count)));
        return all;
    }
}
