package io.ringleader.lab.script;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringleader.lab.script.ScriptWords.ScriptError;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers of the page of {@code make play} may type any command. No command may break the real Raft. */
@Tag("slow")
class RandomCommandsTest {
    private static final int SEEDS = 150;
    private static final int LINES = 120;
    /** The test replaces the nodes 1, 2 and 3 in each line by the same three nodes in another order. */
    private static final List<String> LINES_OF_READERS = List.of(
            "timeout 1",
            "timeout 1",
            "timeout 1",
            "heartbeat 1",
            "heartbeat 1",
            "deliver",
            "deliver",
            "deliver 1 2",
            "deliver 1 2 AppendEntries",
            "drop 1 2",
            "drop",
            "duplicate 1 2",
            "duplicate",
            "stabilize",
            "stabilize",
            "pass 300",
            "pass 3000",
            "propose 1 a",
            "propose 1 b",
            "read 1",
            "crash 1",
            "restart 1",
            "restart 1",
            "cut 1 2",
            "cut 1 2 one-way",
            "client c",
            "isolate 1",
            "heal",
            "heal",
            "disk 1 manual",
            "disk 1 auto",
            "disk 1 1",
            "snapshot 1",
            "transfer 1 2",
            "reconnect 1 2",
            "create 4",
            "report 4 to 1",
            "change 1 to 1 2 4",
            "change 1 to 1 2 3",
            "destroy 4",
            "disk-of 1 term 7 log 1 1 3");

    @Test
    void noCommandsBreakTheRealRaft() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> lines = new ArrayList<>(List.of("nodes 3", "start 1 2 3", "timeout 1", "stabilize"));
            for (int i = 0; i < LINES; i++) {
                lines.add(anyLine(random));
            }
            assertThatCode(() -> run(lines)).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    private static String anyLine(Random random) {
        String line = LINES_OF_READERS.get(random.nextInt(LINES_OF_READERS.size()));
        int turn = random.nextInt(3);
        return line.startsWith("disk-of") || line.startsWith("pass")
                ? line
                : line.replace("1", "x")
                        .replace("2", "y")
                        .replace("3", "z")
                        .replace("x", "" + (1 + turn % 3))
                        .replace("y", "" + (1 + (turn + 1) % 3))
                        .replace("z", "" + (1 + (turn + 2) % 3));
    }

    private static void run(List<String> lines) {
        ScriptCommands commands = new ScriptCommands();
        for (String line : lines) {
            try {
                commands.run(List.of(line));
            } catch (ScriptError e) {
                // The line is not possible now, and has changed nothing.
            }
        }
    }
}
