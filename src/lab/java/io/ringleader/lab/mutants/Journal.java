package io.ringleader.lab.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/** Keeps the results of long work in a file, so that a later process can resume the work. */
final class Journal {
    /** Computes a result, which is one line. */
    interface Work {
        String result() throws IOException, InterruptedException;
    }

    private final Path file;
    private final Map<String, String> results = new HashMap<>();

    Journal(Path file) throws IOException {
        this.file = file;
        Files.createDirectories(file.getParent());
        if (Files.exists(file)) {
            Files.readAllLines(file).stream()
                    .map(line -> line.split("\t", 2))
                    .forEach(each -> results.put(each[0], each[1]));
        }
    }

    /** Returns the result with this key, and does the work only if the file has no such result. */
    String result(String key, Work work) throws IOException, InterruptedException {
        if (!results.containsKey(key)) {
            results.put(key, work.result());
            Files.writeString(
                    file, key + "\t" + results.get(key) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        return results.get(key);
    }
}
