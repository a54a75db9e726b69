package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * What a client with bugs sends: commands that are garbled, out of place or incomplete. Nobody judges its answers, but
 * the node must survive, serve the other clients, and release all memory of the connection.
 */
final class Blunders {
    private static final String[] WORDS = {
        "",
        "0",
        "-1",
        "1",
        "2592001",
        "4294967296",
        "9223372036854775807",
        "18446744073709551615",
        "18446744073709551616",
        "noreply",
        "q",
        "x",
        "k".repeat(251)
    };
    private static final String[] OUT_OF_PLACE = {
        "begin",
        "begin noreply",
        "commit",
        "commit noreply",
        "rollback",
        "rollback noreply",
        "shutdown sideways",
        "shutdown",
        "config get cluster",
        "watch",
        "watch raft",
        "watch fetchers mutations",
        "stats cachedump 1 2",
        "lru_crawler metadump all",
        "backup 0 1 keys",
        "set login 0 0 9\r\nann wrong",
        "quit",
        // If "begin noreply" is refused, the node closes the connection. So this flush_all must never take effect.
        "begin noreply\r\nflush_all",
        "begin noreply\r\nflush_all noreply\r\ncommit"
    };

    private Blunders() {}

    /** @param right returns a correct command */
    static String draw(Random random, Supplier<String> right) {
        StringBuilder text = new StringBuilder();
        boolean isGarbled = random.nextBoolean();
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
            String command = right.get().replace(Crowd.THEN, "\r\n");
            if (random.nextInt(3) == 0) {
                // The two kinds never mix. Suppose a wrong length swallows "begin": then flush_all would take effect.
                command = isGarbled ? garbled(random, command) : pick(random, OUT_OF_PLACE);
            }
            text.append(command).append("\r\n");
        }
        return text.substring(0, random.nextInt(3) == 0 ? random.nextInt(text.length()) : text.length());
    }

    /** Replaces one word of any line, or appends one. The name of the command and the key stay. */
    private static String garbled(Random random, String command) {
        String[] lines = command.split("\r\n", -1);
        int line = random.nextInt(Math.min(lines.length, 4));
        List<String> words = new ArrayList<>(List.of(lines[line].split(" ")));
        if (words.size() <= 2 || random.nextInt(3) == 0) {
            words.add(pick(random, WORDS));
        } else {
            words.set(2 + random.nextInt(words.size() - 2), pick(random, WORDS));
        }
        lines[line] = String.join(" ", words);
        return String.join("\r\n", lines);
    }
}
