package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.ScriptCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every script in {@code src/lab/course/lessons}, and compares what happens with the trace in the file. After you
 * have changed the behaviour, {@code mvn test -Dtest=RaftScriptTest -Draft.rewrite=true} writes the new traces. Read
 * the difference before you commit it. {@link ScriptCommands} describes the commands.
 */
class RaftScriptTest {
    static List<String> scripts() {
        return Script.names();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void aScriptLeavesTheTraceInItsFile(String name) throws IOException {
        Path file = Script.file(name);
        String text = Files.readString(file);
        Script script = Script.parse(text);
        ScriptCommands commands = new ScriptCommands();
        List<List<String>> traces = new ArrayList<>();
        for (Script.Block block : script.blocks()) {
            traces.add(commands.run(block.commands()));
        }
        String happened = script.rewritten(traces);
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(file, happened);
        } else {
            assertThat(happened).as(name).isEqualTo(text);
        }
    }
}
