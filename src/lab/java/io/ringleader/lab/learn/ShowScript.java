package io.ringleader.lab.learn;

import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.ScriptCommands;
import io.ringleader.lab.trace.HtmlTrace;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code make show SCRIPT=election} runs a script of {@code src/lab/course/lessons} and writes a page for a browser.
 */
final class ShowScript {
    private ShowScript() {}

    /** @param arguments the name of the script, and the file for the page */
    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        if (!Script.names().contains(name)) {
            System.err.println("There is no script " + Script.file(name) + ". SCRIPT can be one of\n  "
                    + String.join("\n  ", Script.names()));
            System.exit(2);
        }
        Path page = Path.of(arguments[1]);
        Files.createDirectories(page.toAbsolutePath().getParent());
        try (Writer out = Files.newBufferedWriter(page)) {
            HtmlTrace.write(run(name).events(), "Ringleader, " + name, out);
        }
        System.out.println("Open this in a browser: " + page.toAbsolutePath().toUri());
    }

    /** Runs the script, and shows its comments as explanations. */
    static ScriptRecorder run(String name) throws IOException {
        Script script = Script.parse(Files.readString(Script.file(name)));
        ScriptRecorder recorder = new ScriptRecorder();
        ScriptCommands commands = new ScriptCommands(cluster -> recorder.begin(cluster, name));
        recorder.explain(script.prose().replace('\n', ' '));
        for (Script.Block block : script.blocks()) {
            recorder.explain(block.explanation());
            for (String command : block.commands()) {
                commands.run(List.of(command));
                recorder.commandDone();
            }
        }
        return recorder;
    }
}
