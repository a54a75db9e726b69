package io.ringleader.gateway.transaction;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.execute.NumericText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What a {@link Waiter} needs of one key. A gateway tests the condition with a read, so waiting writes nothing to the log. */
sealed interface Condition {
    byte[] key();

    /** @param item the result of a fetch of the key */
    boolean holds(ResultReader item);

    /** Returns all parts of the condition apart from its key. Conditions with equal terms hold for the same items. */
    List<?> terms();

    default boolean needsValue() {
        return false;
    }

    /** Returns the conditions of a transaction. Those of changed keys come first, because clients compete for these keys. */
    static List<Condition> allOf(TransactionPlan plan) {
        List<Condition> all = new ArrayList<>();
        for (int partition : plan.partitions()) {
            ByteWriter parts = plan.partsOf(partition);
            PartReader part = new PartReader().reset(parts.array(), 0, parts.length());
            while (part.next()) {
                if (part.has(Part.CONDITIONS)) {
                    all.add(part.changes() ? 0 : all.size(), OfPart.of(part));
                }
            }
        }
        return all;
    }

    /** The key is no longer in this state. A client can give an item the cas id 0, so this id does not show that a key is missing. */
    record Changed(byte[] key, boolean exists, long cas) implements Condition {
        static Changed since(byte[] key, ResultReader item) {
            boolean exists = item.code() != Result.MISS;
            return new Changed(key, exists, exists ? item.cas() : 0);
        }

        @Override
        public boolean holds(ResultReader item) {
            return item.code() == Result.MISS ? exists : !exists || item.cas() != cas;
        }

        @Override
        public List<?> terms() {
            return List.of(exists, cas);
        }
    }

    /**
     * The partition would not vote NO because of this part.
     *
     * @param cas 0 if any cas id will do
     * @param least the amount of a {@code decr}, unsigned; otherwise 0
     */
    record OfPart(byte[] key, boolean mayBeMissing, boolean mayExist, long cas, long least) implements Condition {
        static OfPart of(PartReader part) {
            return new OfPart(
                    Arrays.copyOfRange(part.buffer(), part.keyOffset, part.keyOffset + part.keyLength),
                    !part.has(Part.NEEDS_ITEM),
                    !part.has(Part.ABSENT) && !(part.has(Part.CAS) && part.cas == 0),
                    part.cas,
                    part.has(Part.UPDATE) && part.op == Op.DECR ? part.delta : 0);
        }

        @Override
        public List<?> terms() {
            return List.of(mayBeMissing, mayExist, cas, least);
        }

        @Override
        public boolean needsValue() {
            return least != 0;
        }

        @Override
        public boolean holds(ResultReader item) {
            if (item.code() == Result.MISS) {
                return mayBeMissing;
            }
            return mayExist && (cas == 0 || cas == item.cas()) && !(needsValue() && isTooSmall(item));
        }

        /** A value that is no number is not too small, so an attempt reports the mistake. */
        private boolean isTooSmall(ResultReader item) {
            NumericText value = new NumericText();
            return value.parse(item.buffer(), item.valueOffset(), item.valueLength())
                    && Long.compareUnsigned(value.number(), least) < 0;
        }
    }
}
