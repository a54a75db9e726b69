package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.driver.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * The replicated state machine of one partition (§2). One thread of the replica calls all methods, so the state needs no
 * locks. The state depends only on the log, never on a clock or on chance, so all replicas compute the same state.
 */
final class Partition implements StateMachine {
    private final Store store = new Store();
    private final Sessions sessions = new Sessions(Sessions.SESSIONS_MAX);
    private final Consumer<String> log;

    /** Of the entry that is being applied. An index is never used twice, so it can name a session or a version. */
    private long logIndex;

    /** Of the last entry that has reached the store. Only the log for humans depends on it. */
    private long writtenIndex;

    Partition() {
        this(line -> {});
    }

    /** @param log hears of each write that the sessions skip */
    Partition(Consumer<String> log) {
        this.log = log;
    }

    @Override
    public void beforeApply(long index) {
        logIndex = index;
    }

    @Override
    public byte[] apply(byte[] entry) {
        Request request = Request.decode(entry);
        boolean opensSession = request.command().verb() == Command.Verb.OPEN_SESSION;
        String reply = opensSession ? sessions.open(logIndex) : writeOnce(request.id(), request.command());
        return reply.getBytes(ISO_8859_1);
    }

    private String writeOnce(Request.WriteId id, Command command) {
        String reply = sessions.applyOnce(id, () -> {
            writtenIndex = logIndex;
            return store.write(command, logIndex);
        });
        if (writtenIndex != logIndex) {
            log.accept("Partition " + command.partition() + " skips entry " + logIndex + ", " + command.verb() + " "
                    + command.key() + " with " + id + ". Its reply is: " + reply);
        }
        return reply;
    }

    @Override
    public byte[] query(byte[] question) {
        return store.read(Request.decode(question).command()).getBytes(ISO_8859_1);
    }

    /** A snapshot includes the sessions. Otherwise a replica that loads it would apply a copy that the others skip. */
    @Override
    public void save(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        store.save(data);
        sessions.save(data);
    }

    @Override
    public void load(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        store.load(data);
        sessions.load(data);
    }
}
