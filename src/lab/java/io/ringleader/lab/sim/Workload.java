package io.ringleader.lab.sim;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * The clients of a {@link SimCluster}. A workload decides what the clients send, and checks their answers. It fails the
 * run as soon as an answer is wrong.
 */
public interface Workload {
    /** Begins to send commands. All nodes must be up, and every partition must have a leader. */
    void start();

    /** Sends no new commands. */
    void stop();

    boolean isAnswered();

    /** Returns the commands without an answer, as text. */
    String outstanding();

    /**
     * Checks that every acknowledged write is there, at every node. All nodes must be up, and all commands must be
     * answered.
     */
    void verify();

    /** Returns the number of commands that were answered without an error. */
    long acknowledged();

    /** Returns the history of all commands and answers so far; empty if none is recorded. */
    default History history() {
        return new History(List.of());
    }

    /** Returns the judgement of the history, even if it has failed the run; empty if the history was not judged. */
    default Optional<Verdict> verdict() {
        return Optional.empty();
    }
}
