package io.ringleader.lab.sim.workload;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One command of a {@link LibraryClient}, or the commands of one transaction, with the effect and the answer that the
 * client expects. A state is a map from keys to values.
 *
 * @param commands are sent together. Only the answer to the last one is checked
 * @param effect changes a state as the command does
 * @param answer returns the right answer in the state before the command; null if the command has no answer
 */
record Call(List<String> commands, Consumer<Map<String, String>> effect, Function<Map<String, String>, String> answer) {
    /** The time to live of all items that have one. No run is that long. */
    static final int SECONDS = 3_600;

    /** The key that all clients write, and that none of them reads. */
    private static final String SHARED = "shared";

    private static final String TOO_LARGE = "SERVER_ERROR object too large for cache";

    enum Kind {
        SET,
        SET_TO_EXPIRE,
        SET_TOO_LARGE,
        ADD,
        APPEND,
        DELETE,
        TOUCH,
        GET,
        GET_AND_TOUCH,
        META_SET,
        TRANSACTION,
        CONVERSATION
    }

    /**
     * Draws a command for some of these keys.
     *
     * @param word a value that no other command has
     * @param quiet whether to send the command with {@code noreply}, if it has such a form
     */
    static Call draw(Kind kind, List<String> keys, String word, boolean quiet, ClusterOptions options) {
        String key = keys.get(0);
        String other = keys.get(1);
        Consumer<Map<String, String>> set = state -> state.put(key, word);
        Consumer<Map<String, String>> setBoth = set.andThen(state -> state.put(other, word));
        String setsOfBoth = TextClient.set(key, SECONDS, word) + "\r\n" + TextClient.set(other, SECONDS, word) + "\r\n";
        return switch (kind) {
            case SET -> of(TextClient.set(key, 0, word), quiet, set, state -> "STORED");
            case SET_TO_EXPIRE -> of(TextClient.set(key, SECONDS, word), quiet, set, state -> "STORED");
            case SET_TOO_LARGE -> {
                boolean removes = options.settings.get(Schema.REFUSED_SET_REMOVES);
                String command = TextClient.set(key, 0, "x".repeat((int) options.itemMaxBytes + 1));
                yield of(command, quiet, state -> state.remove(removes ? key : ""), state -> TOO_LARGE);
            }
            case ADD ->
                of(
                        TextClient.store("add", key, SECONDS, word),
                        quiet,
                        state -> state.putIfAbsent(key, word),
                        by(key, "NOT_STORED", "STORED"));
            case APPEND -> {
                Predicate<Map<String, String>> fits =
                        state -> state.containsKey(key) && (state.get(key) + word).length() <= options.itemMaxBytes;
                yield of(
                        TextClient.store("append", key, 0, word),
                        quiet,
                        state -> state.computeIfPresent(key, (any, old) -> fits.test(state) ? old + word : old),
                        state -> fits.test(state) ? "STORED" : "NOT_STORED");
            }
            case DELETE -> of("delete " + key, quiet, state -> state.remove(key), by(key, "DELETED", "NOT_FOUND"));
            case TOUCH -> of("touch " + key + " " + SECONDS, quiet, state -> {}, by(key, "TOUCHED", "NOT_FOUND"));
            case GET -> read("get", keys);
            case GET_AND_TOUCH -> read("gat " + SECONDS, keys.subList(0, 2));
            case META_SET ->
                new Call(
                        List.of("ms " + key + " " + word.length() + " T" + SECONDS + "\r\n" + word),
                        set,
                        state -> "HD");
            case TRANSACTION -> of(TextClient.transaction(setsOfBoth), quiet, setBoth, state -> "STORED");
            // A transaction that only sets keys has no conflict, even if other clients set the same key.
            case CONVERSATION ->
                new Call(
                        List.of(
                                "begin",
                                TextClient.set(SHARED, 0, word),
                                TextClient.set(key, SECONDS, word),
                                TextClient.set(other, SECONDS, word),
                                "commit"),
                        setBoth,
                        state -> "COMMITTED");
        };
    }

    static Call read(String verb, List<String> keys) {
        return new Call(
                List.of(verb + " " + String.join(" ", keys)),
                state -> {},
                state -> keys.stream()
                                .filter(state::containsKey)
                                .map(key -> "VALUE " + key + " 0 "
                                        + state.get(key).length() + "\r\n" + state.get(key) + "\r\n")
                                .collect(Collectors.joining())
                        + "END");
    }

    /** Returns this call for a full memory with {@code refused_set_removes}, where a set removes its item. */
    Call refused() {
        String[] words = commands.get(0).split(" ", 3);
        boolean isSet = words[0].equals("set") || words[0].equals("ms");
        return new Call(commands, state -> state.remove(isSet ? words[1] : ""), answer);
    }

    private static Function<Map<String, String>, String> by(String key, String ifThere, String ifMissing) {
        return state -> state.containsKey(key) ? ifThere : ifMissing;
    }

    private static Call of(
            String command,
            boolean quiet,
            Consumer<Map<String, String>> effect,
            Function<Map<String, String>, String> answer) {
        return new Call(List.of(quiet ? TextClient.noreply(command) : command), effect, quiet ? null : answer);
    }

    @Override
    public String toString() {
        return String.join(" / ", commands).replaceAll("x{9,}", "xxx...").replace("\r\n", " ");
    }
}
