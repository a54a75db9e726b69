package io.ringleader.lab.sim.check;

import io.ringleader.memcached.Replies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Knows the only case in which a healthy cluster may refuse a command as busy, see docs/limits.md. Several large
 * transactions are between {@code begin} and {@code commit} at one server, and together need more than their budget is sure to have.
 */
final class LargeTransactions {
    /** A budget keeps this share of its common part free for smaller requests. */
    private static final int SMALL_SHARE = 16;
    /** This share of the common part always belongs to a budget. Other budgets may have taken the rest. */
    private static final int OWN_SHARE = 4;

    private static final int LARGE_VALUE_BYTES = 1 << 10;

    private final List<Open> open = new ArrayList<>();
    /** By key: the size of the largest {@code set}. A tiny command makes a transaction read so much. */
    private final Map<String, Integer> largeValues = new HashMap<>();

    /** Called for each command of each client. */
    void onSent(String command) {
        if (command.length() > LARGE_VALUE_BYTES && command.startsWith("set ")) {
            largeValues.merge(command.substring(4, command.indexOf(' ', 4)), command.length(), Math::max);
        }
    }

    /** @param commonBytes the common part of the server's budget for open transactions */
    Open begin(int server, long commonBytes) {
        Open begun = new Open(server, commonBytes);
        open.add(begun);
        return begun;
    }

    /** A transaction from its {@code begin} to the answer to its {@code commit}. */
    final class Open {
        private final int server;
        private final long commonBytes;
        private long bytes;
        private boolean hasCompeted;

        private Open(int server, long commonBytes) {
            this.server = server;
            this.commonBytes = commonBytes;
        }

        void add(String command) {
            bytes += command.length();
            if (!command.startsWith("set ")) {
                Stream<String> words =
                        Stream.of(command.lines().findFirst().orElse("").split(" "));
                bytes += words.mapToLong(word -> largeValues.getOrDefault(word, 0))
                        .sum();
            }
            List<Open> large = open.stream()
                    .filter(each -> each.server == server && each.bytes > commonBytes / SMALL_SHARE)
                    .toList();
            if (large.size() > 1 && large.stream().mapToLong(each -> each.bytes).sum() > commonBytes / OWN_SHARE) {
                large.forEach(each -> each.hasCompeted = true);
            }
        }

        void end() {
            open.remove(this);
        }

        /** Returns whether a command of this transaction may get this error. */
        boolean mayGet(String error) {
            return hasCompeted
                    && (error.equals("not applied: " + Replies.NO_ROOM)
                            || error.equals("not read: " + Replies.NO_ROOM));
        }
    }
}
