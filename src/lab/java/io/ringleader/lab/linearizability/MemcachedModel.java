package io.ringleader.lab.linearizability;

import io.ringleader.lab.linearizability.KeyState.Window;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * One key of memcached, as Ringleader implements it: the sequential specification of the classic, meta and binary
 * commands. {@link KeyStep} defines what the commands do. This class defines what changes as time passes. Stateless.
 *
 * <p><b>Expiry.</b> Each item with a time to live has a deadline. The item may expire early by
 * {@link Settings#earlyNanos}, or late by {@link Settings#lateNanos}. Between these two moments, the model allows that
 * the item exists, and also that it is gone. The deadline itself is not exact either, because nobody knows exactly when
 * the command took effect. The item may also expire early by {@linkplain Settings#gainedNanos what the clocks of the
 * servers have gained} since a client sent its exptime.
 *
 * <p><b>Not modelled</b>, and so not checked:
 *
 * <ul>
 *   <li>Memory. If there is no room for an item, or if a value is too large, nothing changes, and the operation is
 *       recorded as {@link Operation.Outcome#NOT_APPLIED}.
 *   <li>Facts that each node counts by itself: {@code mg}'s h (hit before) and l (last access), {@code me}, statistics.
 *   <li>{@code mg}'s C, which omits the value if the item still has the given cas id. The caller must record such an
 *       answer without a value.
 *   <li>The remaining time in the answer of an {@code mg} that also changes this time. The answer depends on the order
 *       of flags.
 *   <li>The distance between cas ids. An unseen id is only known to be above all ids seen before.
 *   <li>Cas ids that a client chooses itself (E). If the server gives the same id to another version, a comparison
 *       cannot tell the two versions apart. This is the same in memcached.
 * </ul>
 */
public final class MemcachedModel implements Model<KeyState> {
    private final Settings settings;

    /**
     * @param earlyNanos by how much an expiry may be early
     * @param lateNanos by how much an expiry may be late
     * @param unixNanosAtStart the Unix time of the servers when the history begins. It is needed for exptimes that are
     *     Unix times
     * @param itemMaxBytes the largest value. An append or prepend that would exceed it changes nothing
     * @param gainedNanos returns how much the clocks of the servers have gained on the true time before a moment of the history
     */
    public record Settings(
            long earlyNanos, long lateNanos, long unixNanosAtStart, int itemMaxBytes, LongUnaryOperator gainedNanos) {
        /** Items may expire a second early or late. The history begins at the Unix epoch. Values have up to 1 MiB. */
        public static final Settings STANDARD = new Settings(1_000_000_000L, 0, 1 << 20);

        /** Creates settings with the same tolerance for early and late expiry. */
        public Settings(long toleranceNanos, long unixNanosAtStart, int itemMaxBytes) {
            this(toleranceNanos, toleranceNanos, unixNanosAtStart, itemMaxBytes);
        }

        /** Creates settings for clocks that neither jump nor run too fast. */
        public Settings(long earlyNanos, long lateNanos, long unixNanosAtStart, int itemMaxBytes) {
            this(earlyNanos, lateNanos, unixNanosAtStart, itemMaxBytes, _ -> 0);
        }
    }

    public MemcachedModel(Settings settings) {
        this.settings = settings;
    }

    @Override
    public KeyState initial() {
        return KeyState.EMPTY;
    }

    @Override
    public Collection<KeyState> step(KeyState state, Operation operation, long earliestNanos, long latestNanos) {
        long fastestNanos = Times.plus(latestNanos, settings.gainedNanos.applyAsLong(latestNanos));
        KeyStep step = new KeyStep(settings, operation, earliestNanos, latestNanos, fastestNanos);
        for (KeyState now : seen(state, earliestNanos, fastestNanos)) {
            step.execute(now, operation.command());
        }
        return step.next();
    }

    /**
     * Returns this model without the states whose value neither begins nor continues the given value. An order that is valid
     * in the result is also valid in this model.
     */
    public Model<?> growingTo(String value) {
        return new Model<KeyState>() {
            @Override
            public KeyState initial() {
                return KeyState.EMPTY;
            }

            @Override
            public Collection<KeyState> step(
                    KeyState state, Operation operation, long earliestNanos, long latestNanos) {
                return MemcachedModel.this.step(state, operation, earliestNanos, latestNanos).stream()
                        .filter(next -> next.item() == null
                                || value.startsWith(next.item().value())
                                || next.item().value().startsWith(value))
                        .toList();
            }
        };
    }

    /**
     * Returns the states that the operation can find. There are several if it is unknown whether the item has expired,
     * or was removed by a flush, before the operation took effect.
     */
    private static Set<KeyState> seen(KeyState state, long earliestNanos, long fastestNanos) {
        Set<KeyState> seen = new LinkedHashSet<>();
        Window flush = state.flush();
        if (earliestNanos < flush.toNanos()) {
            addExpired(seen, state, earliestNanos, fastestNanos);
        }
        if (!flush.isNever() && fastestNanos >= flush.fromNanos()) {
            seen.add(state.with(null).withFlush(Window.NEVER));
        }
        return seen;
    }

    private static void addExpired(Set<KeyState> seen, KeyState state, long earliestNanos, long fastestNanos) {
        if (state.item() == null) {
            seen.add(state);
            return;
        }
        Window expiry = state.item().expiry();
        if (earliestNanos < expiry.toNanos()) {
            seen.add(state);
        }
        if (!expiry.isNever() && fastestNanos >= expiry.fromNanos()) {
            seen.add(state.with(null));
        }
    }
}
