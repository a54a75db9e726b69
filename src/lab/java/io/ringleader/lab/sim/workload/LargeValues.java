package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import java.util.Random;

/**
 * Makes values that a reader can check without knowing which write it sees. A value has a head such as {@code <17:500>},
 * with a version and the length, and then random letters that depend on the key and the version. So a piece of another
 * item, of another version or from another position is noticed.
 */
final class LargeValues {
    /** A shorter value is a number, so that {@code incr} works on it or overflows. */
    private static final int MIN_BYTES = 32;

    /** The length is a prime, so no two pieces of a value are equal. */
    private static final String LETTERS = new Random(1)
            .ints(65_521, 'a', 'z' + 1)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    /** Clients append and prepend only these characters. */
    private static final String ADDED = "0123456789abc+- \t\b";

    private LargeValues() {}

    static String of(String key, int version, int bytes) {
        if (bytes < MIN_BYTES) {
            return "7".repeat(bytes);
        }
        StringBuilder value = new StringBuilder(bytes).append("<" + version + ":" + bytes + ">");
        int from = Math.floorMod(key.hashCode() * 7_919 + version, LETTERS.length());
        for (; value.length() < bytes; from = 0) {
            value.append(LETTERS.substring(from, Math.min(LETTERS.length(), from + bytes - value.length())));
        }
        return value.toString();
    }

    /** Returns whether clients can have written this value under the key. */
    static boolean isIntact(String key, String value) {
        int head = skipAdded(value, 0);
        if (head == value.length()) {
            return true;
        }
        try {
            int colon = value.indexOf(':', head);
            int version = Integer.parseInt(value, head + 1, colon, 10);
            int bytes = Integer.parseInt(value, colon + 1, value.indexOf('>', colon), 10);
            return value.substring(head, head + bytes).equals(of(key, version, bytes))
                    && skipAdded(value, head + bytes) == value.length();
        } catch (NumberFormatException | IndexOutOfBoundsException damagedHead) {
            return false;
        }
    }

    private static int skipAdded(String value, int from) {
        int end = from;
        while (end < value.length() && ADDED.indexOf(value.charAt(end)) >= 0) {
            end++;
        }
        return end;
    }

    static void checkValue(SimCluster cluster, String key, String value) {
        if (!isIntact(key, value)) {
            throw cluster.failure("A value has bytes that no client has sent: " + key + " has " + value.length()
                    + " bytes, and begins with " + value.substring(0, Math.min(MIN_BYTES, value.length())));
        }
    }

    /** Checks all values in the answer to a {@code get}, {@code gat} or {@code mg}. Ignores other answers. */
    static void checkAnswer(SimCluster cluster, String command, String answer) {
        if (command.startsWith("mg ") && answer.startsWith("VA ")) {
            checkValue(cluster, command.split(" ")[1], answer.substring(answer.indexOf('\n') + 1));
        }
        for (int line = 0; answer.startsWith("VALUE ", line); ) {
            int begin = answer.indexOf('\n', line) + 1;
            String[] words = answer.substring(line, begin - 2).split(" ");
            int end = begin + Integer.parseInt(words[3]);
            checkValue(cluster, words[1], answer.substring(begin, end));
            line = end + 2;
        }
    }
}
