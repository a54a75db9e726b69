package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Command;
import java.util.List;

/**
 * One command as a client sends it.
 *
 * @param kind the name of the command in statistics and messages
 * @param keys the keys; empty for a flush, and for a request without a command
 * @param command the command for each key; null if the request only waits until the quiet commands before it are done
 * @param bytes the whole request; each character is one byte
 * @param opaque a text that the node returns with the answer; null if the request has none
 * @param quiet whether the command is quiet: the node does not answer a quiet get that finds no item, and answers other
 *     quiet commands only if they fail
 */
record ClientRequest(
        String kind, List<Key> keys, Command command, String bytes, Form form, String opaque, boolean quiet) {
    /** The form of the answer. */
    enum Form {
        /** The node sends no answer, because the command has the option {@code noreply}. */
        NEVER,
        LINE,
        /** The answer to a transaction that has only this command. */
        VERDICT,
        /** One block for each key that was found, and then END. */
        VALUES,
        META,
        /**
         * The answer to {@code mn}, a command that does nothing. This answer shows that the quiet commands before it
         * are done.
         */
        NOTHING,
        PACKET
    }

    /** Returns how many operations the request adds to the history: one for each key, or one for a flush. */
    int operations() {
        return isFlush() ? 1 : keys.size();
    }

    /** Returns the key of an operation; null for a flush. */
    Key key(int operation) {
        return keys.isEmpty() ? null : keys.get(operation);
    }

    boolean isFlush() {
        return command instanceof Command.FlushAll;
    }

    /** Returns whether the command never changes anything. */
    boolean isPureRead() {
        return command instanceof Command.Fetch fetch
                && !fetch.wins()
                && fetch.exptime() == null
                && fetch.vivifyExptime() == null
                && fetch.recacheExptime() == null;
    }

    /** Returns the outcome of each operation if the connection ends before the answer arrives. */
    Heard lost() {
        return isPureRead() ? Heard.NOT_APPLIED : Heard.UNKNOWN;
    }
}
