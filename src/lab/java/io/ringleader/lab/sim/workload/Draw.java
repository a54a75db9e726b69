package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Draws;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** Chooses random values, times and numbers for the commands of a run. */
final class Draw {
    private static final int SMALL_BYTES = 24;
    private static final long MILLIS_PER_SECOND = 1_000;
    /**
     * Times to live in seconds. Some end during the run, and some long after it. The longest is 30 days, because
     * higher numbers would count as Unix times.
     */
    private static final List<Long> DISTANCES = List.of(1L, 1L, 2L, 3L, 5L, 100L, 100_000L, 2_592_000L);

    private static final long DAY_SECONDS = 86_400;
    /** This time is in 1970, so it is in the past even for a clock that is wrong by months. */
    static final long FIRST_UNIX_TIME = Exptime.MEMCACHED_DATES_FROM;

    private final Random random;
    private final Mix mix;
    private final LongSupplier unixMillis;
    private long nextValue;
    private long nextOpaque;

    Draw(Random random, Mix mix, LongSupplier unixMillis) {
        this.random = random;
        this.mix = mix;
        this.unixMillis = unixMillis;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    @SafeVarargs
    final <T> T oneOf(T... all) {
        return all[random.nextInt(all.length)];
    }

    String opaque() {
        return Long.toString(nextOpaque++);
    }

    /**
     * Returns a value for a command. Usually no other command stores the same value, so that the value shows which
     * command has stored it. Sometimes the value is empty, or a number.
     */
    String value() {
        int dice = random.nextInt(20);
        if (dice == 0) {
            return "";
        } else if (dice < 6) {
            return number();
        }
        int length = SMALL_BYTES;
        if (dice < 9) {
            length = Draws.nearBoundary(random, mix.valueMaxBytes());
        } else if (dice == 9 && oneIn(20)) {
            length = mix.itemMaxBytes() - random.nextInt(3);
        }
        return filled("v" + nextValue++ + ":", length);
    }

    /** Returns a value of this length: first the text {@code begin}, then random bytes. */
    private String filled(String begin, int length) {
        byte[] bytes = new byte[Math.max(0, length - begin.length())];
        random.nextBytes(bytes);
        return begin + new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private String number() {
        return Long.toUnsignedString(oneIn(4) ? random.nextLong() : random.nextInt(2_000));
    }

    /** Returns a word that no other command adds, for a key with {@link Key.Use#WORDS}. */
    String word() {
        return "w" + nextValue++ + ";";
    }

    long delta() {
        return oneIn(10) ? random.nextLong() : random.nextInt(500);
    }

    int clientFlags() {
        return oneIn(3) ? random.nextInt() : 0;
    }

    /**
     * Returns a random exptime for a command: a time to live in seconds, a Unix time, or a time in the past. For a key
     * without expiry, returns 0.
     */
    long exptime(Key key) {
        if (key.use != Key.Use.TIMED || oneIn(3)) {
            return 0;
        }
        long nowSeconds = unixMillis.getAsLong() / MILLIS_PER_SECOND;
        return switch (random.nextInt(10)) {
            case 0 -> -1;
            case 1 -> mix.usesUnixTimes() ? nowSeconds + 1 + random.nextInt(3) : 1;
            case 2 ->
                mix.usesUnixTimes()
                        ? nowSeconds + oneOf(-DAY_SECONDS, DAY_SECONDS)
                        : oneOf(FIRST_UNIX_TIME, Exptime.LATE_DATES_FROM, DAY_SECONDS);
            default -> DISTANCES.get(random.nextInt(DISTANCES.size()));
        };
    }

    /**
     * Returns after how many seconds a flush must take effect.
     *
     * @param atOnce a number other than 0 that means "at once" in the protocol; 0 if the protocol has no such number
     */
    long flushDelaySeconds(long atOnce) {
        return mix.plansFlushes() ? oneOf(0L, atOnce, 1L, 3L) : oneOf(0L, atOnce);
    }

    /** Returns a cas id for a command. Usually this is the last cas id that a client has seen for the key. */
    long cas(Key key) {
        return switch (random.nextInt(6)) {
            case 0 -> key.formerCas;
            case 1 -> key.cas + random.nextInt(5);
            default -> key.cas;
        };
    }
}
