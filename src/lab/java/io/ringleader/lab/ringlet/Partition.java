package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.driver.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The replicated state machine of one partition (§2). One thread of the replica calls all methods, so the state needs no
 * locks. The state depends only on the log, never on a clock or on chance, so all replicas compute the same state.
 */
final class Partition implements StateMachine {
    private final Store store = new Store();
    private final Sessions sessions = new Sessions();

    /** Of the entry that is being applied. An index is never used twice, so it can name a session or a version. */
    private long logIndex;

    @Override
    public void beforeApply(long index) {
        logIndex = index;
    }

    @Override
    public byte[] apply(byte[] entry) {
        Request request = Request.decode(entry);
        String reply = request.command().verb() == Command.Verb.OPEN_SESSION
                ? sessions.open(logIndex)
                : sessions.applyOnce(request.id(), () -> store.write(request.command(), logIndex));
        return reply.getBytes(ISO_8859_1);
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
