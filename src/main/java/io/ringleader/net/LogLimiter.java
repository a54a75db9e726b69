package io.ringleader.net;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Allows each message to be logged only once per interval. Remembers a limited number of messages, and forgets the
 * oldest first.
 */
public final class LogLimiter {
    private static final int KEYS_MAX = 256;

    private final long intervalNanos;
    private final Map<String, Long> lastLoggedNanos = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > KEYS_MAX;
        }
    };

    public LogLimiter(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    public boolean tryAcquire(String key, long nowNanos) {
        Long last = lastLoggedNanos.get(key);
        if (last != null && nowNanos - last < intervalNanos) {
            return false;
        }
        lastLoggedNanos.remove(key); // so that the next line puts the key at the end
        lastLoggedNanos.put(key, nowNanos);
        return true;
    }

    /** Allows the message to be logged again immediately. Call this when the problem is solved. */
    public void forget(String key) {
        lastLoggedNanos.remove(key);
    }
}
