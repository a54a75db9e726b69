package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.TextClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Knows between which bounds the number in each of some keys must be. A right sum of all numbers proves less, because a
 * transfer that is lost or doubled keeps the sum.
 */
final class Balances {
    private final long openedWith;

    // By key: the sums of the changes that have certainly taken effect, and of all changes that may have taken effect.
    private final Map<String, Long> added = new HashMap<>();
    private final Map<String, Long> taken = new HashMap<>();
    private final Map<String, Long> perhapsAdded = new HashMap<>();
    private final Map<String, Long> perhapsTaken = new HashMap<>();

    Balances(long openedWith) {
        this.openedWith = openedWith;
    }

    /** Returns the lines of a transaction that moves this amount. */
    static String transfer(String source, String target, int amount) {
        return "decr " + source + " " + amount + "\r\nincr " + target + " " + amount + "\r\n";
    }

    /**
     * Called before a client sends a request.
     *
     * @param changes by key, what the request adds. A read has no changes
     */
    Request begin(Map<String, Integer> changes) {
        return new Request(changes);
    }

    /** A request that a client has sent. It takes effect at most once. */
    final class Request {
        private final Map<String, Integer> changes;
        private final Map<String, Long> addedBefore = Map.copyOf(added);
        private final Map<String, Long> takenBefore = Map.copyOf(taken);

        private Request(Map<String, Integer> changes) {
            this.changes = changes;
            count(perhapsAdded, perhapsTaken, 1);
        }

        private void count(Map<String, Long> ups, Map<String, Long> downs, long times) {
            changes.forEach((key, by) -> (by > 0 ? ups : downs).merge(key, times * Math.abs(by), Long::sum));
        }

        void onAnswer(String answer) {
            if (answer.equals("STORED") || Character.isDigit(answer.charAt(0))) {
                count(added, taken, 1);
            } else if (!TextClient.isUnknown(answer)) {
                count(perhapsAdded, perhapsTaken, -1);
            }
        }

        /** Returns whether a key may have had less than this request takes. Call this before {@link #onAnswer}. */
        boolean mayOverdraw() {
            return changes.keySet().stream().anyMatch(key -> changes.get(key) < 0 && least(key) < 0);
        }

        /** Describes the error, if this read cannot have found this value. */
        Optional<String> violation(String key, String value) {
            long found = Long.parseLong(value.stripTrailing());
            long most = openedWith + perhapsAdded.getOrDefault(key, 0L) - takenBefore.getOrDefault(key, 0L);
            return found >= least(key) && found <= most
                    ? Optional.empty()
                    : Optional.of(
                            "A balance is wrong: " + key + " has " + found + ", not " + least(key) + " to " + most);
        }

        private long least(String key) {
            return openedWith + addedBefore.getOrDefault(key, 0L) - perhapsTaken.getOrDefault(key, 0L);
        }
    }
}
