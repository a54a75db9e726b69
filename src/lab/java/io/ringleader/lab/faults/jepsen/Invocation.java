package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Command;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * One or several commands that a client sends together, in the text protocol. Immutable.
 *
 * @param function Jepsen's {@code :f}, for statistics
 * @param keys one key, or several for a multi-get. A flush has none
 * @param commands the command for each key, or one for a flush
 * @param text the bytes, as Latin-1 characters
 */
record Invocation(String function, List<String> keys, List<Command> commands, String text) {
    /** The same command for each key. */
    Invocation(String function, List<String> keys, Command command, String text) {
        this(function, keys, Collections.nCopies(Math.max(1, keys.size()), command), text);
    }

    static final String READ = "read";
    static final String TRANSACTION = "transaction";
    private static final String END = "\r\n";

    /** A read that also returns CAS ids. */
    static Invocation read(List<String> keys) {
        return new Invocation(READ, keys, Command.get(), "gets " + String.join(" ", keys) + END);
    }

    static Invocation read(String key) {
        return read(List.of(key));
    }

    static Invocation readAndTouch(String key, long exptime) {
        return new Invocation("gat", List.of(key), Command.getAndTouch(exptime), "gats " + exptime + " " + key + END);
    }

    static Invocation set(String key, String value, long exptime) {
        return store("set", key, Command.set(value, 0, exptime), exptime, value, "");
    }

    static Invocation add(String key, String value) {
        return store("add", key, Command.add(value), 0, value, "");
    }

    static Invocation append(String key, String value) {
        return store("append", key, Command.append(value), 0, value, "");
    }

    /** @param casId of a value that the client has read */
    static Invocation cas(String key, String value, long casId) {
        return store("cas", key, Command.cas(value, casId), 0, value, " " + Long.toUnsignedString(casId));
    }

    private static Invocation store(
            String verb, String key, Command command, long exptime, String value, String casId) {
        String text = verb + " " + key + " 0 " + exptime + " " + value.length() + casId + END + value + END;
        return new Invocation(verb, List.of(key), command, text);
    }

    /**
     * A transaction, which does all commands at one moment, or none of them.
     *
     * @param compared the CAS ids that other keys must have, or 0 for a key that must be missing
     */
    static Invocation transaction(List<Invocation> writes, Map<String, Long> compared) {
        StringBuilder text = new StringBuilder();
        writes.forEach(write -> text.append(write.text));
        compared.forEach((key, casId) -> text.append("check " + key + " " + Long.toUnsignedString(casId) + END));
        String head = "append ringleader:transaction 0 0 " + text.length() + END;
        return new Invocation(
                TRANSACTION,
                writes.stream().map(write -> write.key(0)).toList(),
                writes.stream().map(write -> write.command(0)).toList(),
                head + text + END);
    }

    static Invocation delete(String key) {
        return new Invocation("delete", List.of(key), Command.delete(), "delete " + key + END);
    }

    static Invocation incr(String key, long delta) {
        return new Invocation("incr", List.of(key), Command.incr(delta), "incr " + key + " " + delta + END);
    }

    static Invocation decr(String key, long delta) {
        return new Invocation("decr", List.of(key), Command.decr(delta), "decr " + key + " " + delta + END);
    }

    static Invocation touch(String key, long exptime) {
        return new Invocation("touch", List.of(key), Command.touch(exptime), "touch " + key + " " + exptime + END);
    }

    static Invocation flushAll() {
        return new Invocation("flush-all", List.of(), Command.flushAll(), "flush_all" + END);
    }

    /** How many operations the history has for this request: one for each key, or one for a flush. */
    int operations() {
        return Math.max(1, keys.size());
    }

    Command command(int operation) {
        return commands.get(operation);
    }

    /** The key of an operation, or null for a flush. */
    String key(int operation) {
        return keys.isEmpty() ? null : keys.get(operation);
    }
}
