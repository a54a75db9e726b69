package io.ringleader.cli.local;

import io.ringleader.loop.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Merges the output of several processes into one stream. Each whole line gets a prefix with the name of its process.
 * Any thread may write, and lines never mix.
 *
 * <p>A quiet log writes the output of each process to a file instead. Its stream gets only the messages of the
 * supervisor, and the warnings that {@link #showWarnings} asks for.
 */
final class MergedLog {
    /** Longer lines are split, so that a process that never ends its line cannot fill the memory. */
    static final int LINE_MAX_BYTES = 16 * 1024;

    /** Stands for the proxy in place of the id of a node. */
    static final int PROXY = 0;

    /** The file for the messages of the supervisor. */
    static final String OWN_FILE = "local.log";

    /** A quiet log remembers this many lines of each process for {@link #showWarnings}. */
    static final int WARNINGS_MAX = 10;

    /** Matches lines that explain no failure: events below WARN, as text or JSON, and the frames of a stack trace. */
    private static final Pattern ROUTINE =
            Pattern.compile("^\\S+ (TRACE|DEBUG|INFO) |\"level\":\"(TRACE|DEBUG|INFO)\"|^\\t+(at|\\.\\.\\.) ");

    private static final int[] COLOURS = {36, 33, 35, 32, 34, 96, 93, 95, 92, 94};
    private static final byte[] RESET = "\u001B[0m".getBytes(StandardCharsets.US_ASCII);

    private final PrintStream out;
    private final boolean coloured;

    /** Empty unless the log is quiet. */
    private final Optional<LogFiles> files;

    private final Map<Integer, Deque<byte[]>> warnings = new HashMap<>();
    private boolean hasWriteFailed;

    MergedLog(PrintStream out, boolean coloured, Optional<LogFiles> files) {
        this.out = out;
        this.coloured = coloured;
        this.files = files;
    }

    static String fileOf(int nodeId) {
        return nodeId == PROXY ? "proxy.log" : "node" + nodeId + ".log";
    }

    boolean isQuiet() {
        return files.isPresent();
    }

    /** Returns the directory with the files of a quiet log. */
    Path directory() {
        return files.orElseThrow().directory();
    }

    /** Writes a message of the supervisor. */
    synchronized void say(String line) {
        sayPlain("** | " + line);
    }

    /** Writes a message of the supervisor that a quiet log keeps only in its file. */
    synchronized void sayDetail(String line) {
        if (isQuiet()) {
            append(OWN_FILE, ("** | " + line).getBytes(StandardCharsets.UTF_8));
        } else {
            say(line);
        }
    }

    /** Writes a message only if the log is quiet. Otherwise the output of the processes tells the same. */
    synchronized void sayIfQuiet(String line) {
        if (isQuiet()) {
            say(line);
        }
    }

    /** Writes several lines together, without a prefix. */
    synchronized void sayPlain(String lines) {
        out.println(lines);
        out.flush();
        append(OWN_FILE, lines.getBytes(StandardCharsets.UTF_8));
    }

    /** Shows the last warnings and errors that a quiet log has held back from the latest process of a node. */
    synchronized void showWarnings(int nodeId) {
        Deque<byte[]> lines = warningsOf(nodeId);
        lines.forEach(line -> print(nodeId, line));
        lines.clear();
    }

    /** Runs {@link #copy} on a new thread, and returns the thread. */
    Thread startCopying(int nodeId, Process process) {
        return Thread.ofPlatform().daemon().name(fileOf(nodeId)).start(() -> copy(nodeId, process.getInputStream()));
    }

    /** Copies the output of a node until the stream ends. If the last line has no line end, adds one. */
    void copy(int nodeId, InputStream in) {
        forgetWarnings(nodeId);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] buffer = new byte[8 * 1024];
        try {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    if (buffer[i] == '\n' || line.size() == LINE_MAX_BYTES) {
                        write(nodeId, line);
                    }
                    if (buffer[i] != '\n') {
                        line.write(buffer[i]);
                    }
                }
            }
        } catch (IOException e) {
            // If the process was killed, reading may fail instead of reaching the end of the stream. In both cases, all
            // output of the process has been read.
            String name = nodeId == PROXY ? "the proxy" : "node " + nodeId;
            sayDetail("The output of " + name + " ended: " + e.getMessage());
        }
        if (line.size() > 0) {
            write(nodeId, line);
        }
    }

    private byte[] prefix(int nodeId) {
        String name = (nodeId == PROXY ? "px" : "n" + nodeId) + " | ";
        String colour = coloured ? "\u001B[" + COLOURS[nodeId % COLOURS.length] + "m" : "";
        return (colour + name).getBytes(StandardCharsets.US_ASCII);
    }

    private synchronized void forgetWarnings(int nodeId) {
        warnings.remove(nodeId);
    }

    private Deque<byte[]> warningsOf(int nodeId) {
        return warnings.computeIfAbsent(nodeId, id -> new ArrayDeque<>());
    }

    private synchronized void write(int nodeId, ByteArrayOutputStream buffer) {
        byte[] line = buffer.toByteArray();
        buffer.reset();
        if (!isQuiet()) {
            print(nodeId, line);
            return;
        }
        append(fileOf(nodeId), line);
        if (!ROUTINE.matcher(new String(line, StandardCharsets.UTF_8)).find()) {
            Deque<byte[]> lines = warningsOf(nodeId);
            lines.addLast(line);
            if (lines.size() > WARNINGS_MAX) {
                lines.removeFirst();
            }
        }
    }

    /** Drops the line if it cannot be written, because a node blocks when nobody reads its output. */
    private void append(String name, byte[] line) {
        if (files.isEmpty()) {
            return;
        }
        try {
            files.get().append(name, line);
        } catch (IOException e) {
            if (!hasWriteFailed) {
                hasWriteFailed = true;
                say("Cannot write " + directory().resolve(name) + ": " + Reason.of(e)
                        + ". Lines of the logs are lost. With --quiet=false, they go to the terminal.");
            }
        }
    }

    private void print(int nodeId, byte[] line) {
        byte[] prefix = prefix(nodeId);
        out.write(prefix, 0, prefix.length);
        if (coloured) {
            out.write(RESET, 0, RESET.length);
        }
        out.write(line, 0, line.length);
        out.write('\n');
        out.flush();
    }
}
