package io.ringleader.jepsen;

import io.ringleader.verify.linearizability.Answer.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Locks that clients take by {@code add}. Each protects a value, mostly in another partition. The holder reads the
 * value, and then sends the new value and the release of the lock together, without waiting for an answer in between.
 * Each value names the value that its writer has read, for {@link LockCheck}.
 */
final class Locks implements Workload {
    static final String LOCK = "lock";
    static final String DATA = "data";
    /** Separates a value from the value that its writer has read. */
    static final String AFTER = " after ";

    /**
     * After this many attempts to take a lock, clients use a new lock instead. Otherwise they could wait forever,
     * because nobody releases a lock whose holder has lost its connection. Most attempts fail.
     */
    private static final int ATTEMPTS_PER_LOCK = 150;

    private final KeyPool pool = new KeyPool(LOCK, 4, ATTEMPTS_PER_LOCK);
    private final AtomicLong values = new AtomicLong();

    private static String dataOf(String lock) {
        return DATA + lock.substring(LOCK.length());
    }

    @Override
    public List<Invocation> burst(Random random, Memory memory, int count) {
        String lock = memory.lock;
        if (lock == null) {
            String wanted = pool.pick(random).key();
            return List.of(Invocation.add(wanted, "x"), Invocation.read(dataOf(wanted)));
        }
        memory.lock = null;
        Invocation release = Invocation.delete(lock);
        if (memory.protectedValue == null) {
            return List.of(release);
        }
        String read = memory.protectedValue.split(AFTER)[0];
        return List.of(Invocation.set(dataOf(lock), values.incrementAndGet() + AFTER + read, 0), release);
    }

    @Override
    public Invocation next(Random random, Memory memory) {
        throw new IllegalStateException("Each request goes with another one.");
    }

    @Override
    public void heard(Invocation request, List<Heard> heard, Memory memory) {
        Heard answer = heard.get(0);
        if (request.function().equals("add")) {
            memory.lock = answer.is(Status.STORED) ? request.key(0) : null;
        } else if (request.function().equals(Invocation.READ)) {
            memory.protectedValue =
                    answer.is(Status.HIT) ? answer.answer().value() : answer.is(Status.MISS) ? "0" : null;
        }
    }

    @Override
    public List<String> keys() {
        List<String> keys = new ArrayList<>(pool.all());
        pool.all().forEach(lock -> keys.add(dataOf(lock)));
        return keys;
    }
}
