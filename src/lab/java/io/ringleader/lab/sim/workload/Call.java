package io.ringleader.lab.sim.workload;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One command of a {@link LibraryClient}, or the commands of one transaction, with the effect and the answer that the
 * client expects. A state is a map from keys to items.
 *
 * @param commands are sent together. Only the answer to the last one is checked
 * @param effect changes a state as the command does
 * @param answer returns the right answer in the state before the command; null if the command has no answer
 */
record Call(List<String> commands, Consumer<Map<String, Item>> effect, Function<Map<String, Item>, String> answer) {
    /** The time to live of all items that have one. No run is that long, but a clock may jump further. */
    static final int SECONDS = 3_600;

    /** The key that all clients write, and that none of them reads. */
    private static final String SHARED = "shared";

    private static final String TOO_LARGE = "SERVER_ERROR object too large for cache";

    /** @param endMillis the {@link SimCluster#fastestMillis} from which the item may be gone */
    record Item(String value, long endMillis) {
        static final long NEVER = Long.MAX_VALUE;

        boolean mayHaveExpired(long fastestMillis) {
            return fastestMillis >= endMillis;
        }
    }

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
     * @param fastestMillis the present {@link SimCluster#fastestMillis}
     */
    static Call draw(
            Kind kind, List<String> keys, String word, boolean quiet, ClusterOptions options, long fastestMillis) {
        String key = keys.get(0);
        String other = keys.get(1);
        long endMillis = fastestMillis + SECONDS * 1_000L;
        Item expiring = new Item(word, endMillis);
        Consumer<Map<String, Item>> set = state -> state.put(key, expiring);
        Consumer<Map<String, Item>> setBoth = set.andThen(state -> state.put(other, expiring));
        String setsOfBoth = TextClient.set(key, SECONDS, word) + "\r\n" + TextClient.set(other, SECONDS, word) + "\r\n";
        return switch (kind) {
            case SET ->
                of(
                        TextClient.set(key, 0, word),
                        quiet,
                        state -> state.put(key, new Item(word, Item.NEVER)),
                        state -> "STORED");
            case SET_TO_EXPIRE -> of(TextClient.set(key, SECONDS, word), quiet, set, state -> "STORED");
            case SET_TOO_LARGE -> {
                boolean removes = quiet || options.settings.get(Schema.REFUSED_SET_REMOVES);
                String command = TextClient.set(key, 0, "x".repeat((int) options.itemMaxBytes + 1));
                yield of(command, quiet, state -> state.remove(removes ? key : ""), state -> TOO_LARGE);
            }
            case ADD ->
                of(
                        TextClient.store("add", key, SECONDS, word),
                        quiet,
                        state -> state.putIfAbsent(key, expiring),
                        by(key, "NOT_STORED", "STORED"));
            case APPEND -> append(key, word, quiet, options.itemMaxBytes);
            case DELETE -> of("delete " + key, quiet, state -> state.remove(key), by(key, "DELETED", "NOT_FOUND"));
            case TOUCH ->
                of(
                        "touch " + key + " " + SECONDS,
                        quiet,
                        touch(List.of(key), endMillis),
                        by(key, "TOUCHED", "NOT_FOUND"));
            case GET -> read("get", keys);
            case GET_AND_TOUCH -> read("gat " + SECONDS, keys.subList(0, 2), touch(keys.subList(0, 2), endMillis));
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

    private static Call append(String key, String word, boolean quiet, long itemMaxBytes) {
        Predicate<Map<String, Item>> fits =
                state -> state.containsKey(key) && (state.get(key).value + word).length() <= itemMaxBytes;
        return of(
                TextClient.store("append", key, 0, word),
                quiet,
                state -> state.computeIfPresent(
                        key, (_, old) -> fits.test(state) ? new Item(old.value + word, old.endMillis) : old),
                state -> fits.test(state) ? "STORED" : "NOT_STORED");
    }

    private static Consumer<Map<String, Item>> touch(List<String> keys, long endMillis) {
        return state -> keys.forEach(key -> state.computeIfPresent(key, (_, old) -> new Item(old.value, endMillis)));
    }

    static Call read(String verb, List<String> keys) {
        return read(verb, keys, _ -> {});
    }

    private static Call read(String verb, List<String> keys, Consumer<Map<String, Item>> effect) {
        return new Call(
                List.of(verb + " " + String.join(" ", keys)),
                effect,
                state -> keys.stream()
                                .filter(state::containsKey)
                                .map(key -> "VALUE " + key + " 0 "
                                        + state.get(key).value.length() + "\r\n" + state.get(key).value + "\r\n")
                                .collect(Collectors.joining())
                        + "END");
    }

    /** Returns the state, and each state that lacks some of the items that may have expired by this time. */
    static Set<Map<String, Item>> afterExpiry(Map<String, Item> state, long fastestMillis) {
        Set<Map<String, Item>> states = new HashSet<>(List.of(new HashMap<>(state)));
        state.forEach((key, item) -> {
            if (item.mayHaveExpired(fastestMillis)) {
                Map<String, Item> without = new HashMap<>(state);
                without.remove(key);
                states.addAll(afterExpiry(without, fastestMillis));
            }
        });
        return states;
    }

    /** Returns whether this answer is right in the state, or after the expiry of some of its items. */
    boolean mayAnswer(String given, Map<String, Item> state, long fastestMillis) {
        return afterExpiry(state, fastestMillis).stream().map(answer).anyMatch(given::equals);
    }

    /** Returns this call for a full memory. A set removes its item if it has {@code noreply}, or if all sets do so. */
    Call refused(boolean allSetsRemove) {
        String[] words = commands.get(0).split(" ", 3);
        boolean isSet = words[0].equals("set") || words[0].equals("ms");
        boolean removes = isSet && (allSetsRemove || answer == null);
        return new Call(commands, state -> state.remove(removes ? words[1] : ""), answer);
    }

    private static Function<Map<String, Item>, String> by(String key, String ifThere, String ifMissing) {
        return state -> state.containsKey(key) ? ifThere : ifMissing;
    }

    private static Call of(
            String command,
            boolean quiet,
            Consumer<Map<String, Item>> effect,
            Function<Map<String, Item>, String> answer) {
        return new Call(List.of(quiet ? TextClient.noreply(command) : command), effect, quiet ? null : answer);
    }

    @Override
    public String toString() {
        return String.join(" / ", commands).replaceAll("x{9,}", "xxx...").replace("\r\n", " ");
    }
}
