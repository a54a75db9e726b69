package io.ringleader.lab.ringletjudge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.driver.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** One replica of a student's state machine. It applies a log that the run shares among its replicas. */
final class Machine {
    private final Parts parts;
    private final StateMachine state;
    private final List<Call> log;
    private int applied;

    Machine(Parts parts, StateMachine state, List<Call> log) {
        this.parts = parts;
        this.state = state;
        this.log = log;
    }

    /** Applies the rest of the log, and returns the last reply. */
    String catchUp() {
        return applyUpTo(log.size());
    }

    String applyUpTo(int index) {
        String reply = "";
        while (applied < index) {
            byte[] entry = parts.encode(log.get(applied));
            state.beforeApply(++applied);
            reply = new String(state.apply(entry), ISO_8859_1);
        }
        return reply;
    }

    String read(Call.Verb verb, String key) {
        return new String(state.query(parts.encode(Call.of(verb, key))), ISO_8859_1);
    }

    /** Loads a snapshot of the other replica. */
    void load(Machine other) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            other.state.save(out);
            ByteArrayInputStream in = new ByteArrayInputStream(out.toByteArray());
            state.load(in);
            if (in.available() > 0) {
                throw new Damage(
                        "save has written %d bytes, but load has read only %d. Read exactly what you wrote, because"
                                + " the store and the sessions share one snapshot.",
                        out.size(), out.size() - in.available());
            }
            applied = other.applied;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets this new replica lag some entries behind, and then load a snapshot of a replica that is up to date (§7). */
    void install(Machine other, int behind, Story story) {
        int index = Math.max(0, log.size() - behind);
        story.tell("A replica that has applied " + (index == 0 ? "nothing" : "the log up to entry " + index)
                + " loads a snapshot of the newest state, and answers from now on.");
        applyUpTo(index);
        load(other);
    }

    /** Lets this new replica continue where the other replica has stopped. */
    void restart(Machine other, Story story) {
        story.tell("The replica saves a snapshot, restarts, and loads the snapshot.");
        load(other);
    }
}
