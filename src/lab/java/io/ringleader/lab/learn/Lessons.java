package io.ringleader.lab.learn;

import io.ringleader.http.Json;
import io.ringleader.lab.script.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** The scripts of {@code src/lab/course/lessons}, as lessons for the page of {@code make play}. */
public final class Lessons {
    private record Lesson(String name, String prose, List<Block> blocks) {}

    private record Block(String comment, List<String> commands) {}

    private Lessons() {}

    /** Returns a list of all scripts, with their comments and commands, but without their traces. */
    public static String json() throws IOException {
        List<Lesson> lessons = new ArrayList<>();
        for (String name : Script.names()) {
            Script script = Script.parse(Files.readString(Script.file(name)));
            List<Block> blocks = script.blocks().stream()
                    .map(block -> new Block(block.explanation(), block.commands()))
                    .toList();
            lessons.add(new Lesson(name, script.prose().replace('\n', ' '), blocks));
        }
        return Json.of(lessons);
    }
}
