package io.ringleader.lab.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A script with commands for a {@link RaftCluster}, and with the trace that these commands must leave. The file begins
 * with a text that says what the script shows. Then blocks follow, separated by empty lines. A block has commands, one
 * in each line, then {@code ----}, then their trace. A line that starts with {@code #} is a comment.
 *
 * @param prose the text at the beginning
 */
public record Script(String prose, List<Block> blocks) {
    private static final Path DIRECTORY = Path.of("src/lab/course/lessons");
    private static final String SEPARATOR = "----";

    /** @param comment the lines that start with {@code #} */
    public record Block(List<String> comment, List<String> commands, List<String> expected) {
        /** The comment as one paragraph. */
        public String explanation() {
            return comment.stream().map(line -> line.substring(1).strip()).collect(Collectors.joining(" "));
        }

        String text(List<String> trace) {
            List<String> lines = new ArrayList<>(comment);
            lines.addAll(commands);
            lines.add(SEPARATOR);
            lines.addAll(trace);
            return String.join("\n", lines);
        }
    }

    /** The names of all scripts, without {@code .txt}. */
    public static List<String> names() {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txt"))
                    .map(name -> name.substring(0, name.length() - ".txt".length()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("The scripts in " + DIRECTORY + " cannot be listed.", e);
        }
    }

    public static Path file(String name) {
        return DIRECTORY.resolve(name + ".txt");
    }

    public static Script parse(String text) {
        String[] paragraphs = text.strip().split("\n\\s*\n");
        List<Block> blocks = new ArrayList<>();
        for (int i = 1; i < paragraphs.length; i++) {
            blocks.add(block(paragraphs[i].split("\n")));
        }
        if (blocks.isEmpty() || paragraphs[0].contains(SEPARATOR)) {
            throw new IllegalArgumentException("A script starts with prose, an empty line, and a block of commands.");
        }
        return new Script(paragraphs[0], blocks);
    }

    private static Block block(String[] lines) {
        Block block = new Block(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        boolean separated = false;
        for (String line : lines) {
            if (line.equals(SEPARATOR)) {
                separated = true;
            } else if (separated) {
                block.expected().add(line);
            } else if (line.startsWith("#")) {
                block.comment().add(line);
            } else {
                block.commands().add(line);
            }
        }
        return block;
    }

    /** Returns the text of the script file with these traces instead of the old traces. */
    public String rewritten(List<List<String>> traces) {
        StringBuilder text = new StringBuilder(prose).append("\n");
        for (int i = 0; i < blocks.size(); i++) {
            text.append("\n").append(blocks.get(i).text(traces.get(i))).append("\n");
        }
        return text.toString();
    }
}
