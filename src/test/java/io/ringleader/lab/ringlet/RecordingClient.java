package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Checker;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.linearizability.MemcachedModel;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.protocol.ReplyLine;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Sends commands to Ringlet, and records them for the checker. Several clients may share a history. */
public final class RecordingClient {
    public enum Action {
        GETS,
        SET,
        ADD,
        CAS,
        DELETE,
        INCR
    }

    private final int id;
    private final HistoryRecorder history;
    private final Map<String, Long> seenVersions = new HashMap<>();

    public RecordingClient(int id, HistoryRecorder history) {
        this.id = id;
        this.history = history;
    }

    public static void assertLinearizable(HistoryRecorder history) {
        Verdict verdict = Checker.memcached(MemcachedModel.Settings.STANDARD).check(history.history());
        assertThat(verdict.isValid()).as(verdict::explain).isTrue();
    }

    /**
     * @param number the flags of a value, or the amount of an incr
     * @throws IOException if the outcome is unknown
     */
    public void perform(SocketClient socket, Action action, String key, String value, int number) throws IOException {
        long version = seenVersions.getOrDefault(key, 0L);
        String header = key + " " + number + " 0 " + value.length();
        switch (action) {
            case GETS -> call(socket, key, Command.get(), "gets " + key);
            case SET -> call(socket, key, Command.set(value, number, 0), "set " + header + "\r\n" + value);
            case ADD ->
                call(socket, key, Command.store(Command.Mode.ADD, value, number, 0), "add " + header + "\r\n" + value);
            case CAS ->
                call(
                        socket,
                        key,
                        Command.cas(value, number, 0, version),
                        "cas " + header + " " + version + "\r\n" + value);
            case DELETE -> call(socket, key, Command.delete(), "delete " + key);
            case INCR -> call(socket, key, Command.incr(number), "incr " + key + " " + number);
        }
    }

    /** An operation that never completes has an unknown outcome in the history. */
    private void call(SocketClient socket, String key, Command command, String text) throws IOException {
        int operation;
        synchronized (history) {
            operation = history.invoke(id, key, command, 0);
        }
        socket.send(text + "\r\n");
        Answer answer = readAnswer(socket);
        synchronized (history) {
            history.completed(operation, answer, 0);
        }
    }

    private Answer readAnswer(SocketClient socket) throws IOException {
        ReplyLine line = socket.reply();
        if (line.text().equals(Router.OUTCOME_UNKNOWN) || line.text().equals(Router.UNAVAILABLE)) {
            throw new IOException(line.text());
        }
        if (line.text().equals("END")) {
            return Answer.miss();
        }
        if (!line.isItem()) {
            return line.answer().orElseThrow(() -> new AssertionError("Unexpected reply: " + line.text()));
        }
        long version = line.cas().orElseThrow();
        seenVersions.put(line.key(), version);
        Answer hit = Answer.hit(socket.blockOf(line), line.flags()).withCas(version);
        assertThat(socket.line()).isEqualTo("END");
        return hit;
    }
}
