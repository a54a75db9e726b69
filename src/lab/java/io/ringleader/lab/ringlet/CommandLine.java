package io.ringleader.lab.ringlet;

import io.ringleader.lab.ringlet.Command.Verb;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Knows the grammar of memcached's commands. It checks the words of one line, and turns them into steps. */
final class CommandLine {
    private static final int KEY_MAX_BYTES = 250;
    private static final int KEYS_PER_GET_MAX = 256;

    private final List<String> words;
    private final String name;
    private final boolean noreply;

    CommandLine(String text) {
        String trimmed = text.replaceAll("^ +|\r\\z", ""); // without leading spaces, and without the CR at the end
        words = new ArrayList<>(List.of(trimmed.split(" +")));
        name = words.get(0);
        boolean endsWithKey = name.matches("gets?|where") || (name.equals("delete") && words.size() == 2);
        noreply = !endsWithKey && words.getLast().equals("noreply");
        if (noreply) {
            words.removeLast();
        }
    }

    /** Returns the length of the value that follows the line. This includes commands that Ringlet only refuses. */
    OptionalLong valueBytes() {
        String length = switch (name) {
            case "set", "add", "cas", "replace", "append", "prepend" -> words.size() > 4 ? words.get(4) : "";
            case "ms" -> words.size() > 2 ? words.get(2) : ""; // memcached's "meta set"
            default -> "";
        };
        return length.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(length)) : OptionalLong.empty();
    }

    List<Step> steps(String value) {
        try {
            return switch (name) {
                case "get" -> get(Verb.GET);
                case "gets" -> get(Verb.GETS);
                case "set" -> execute(store(Verb.SET, value));
                case "add" -> execute(store(Verb.ADD, value));
                case "cas" -> execute(cas(value));
                case "delete" -> execute(delete());
                case "incr" -> execute(incr());
                case "where" -> execute(where());
                case "quit" -> List.of(new Step.Close());
                default -> reply("ERROR Ringlet knows only get, gets, set, add, cas, delete, incr, where and quit");
            };
        } catch (IllegalArgumentException e) {
            return refuse(e.getMessage());
        }
    }

    List<Step> refuse(String reason) {
        return reply("CLIENT_ERROR " + reason);
    }

    private List<Step> reply(String text) {
        return List.of(new Step.Reply(text, noreply));
    }

    private List<Step> execute(Command command) {
        return List.of(new Step.Execute(command, noreply));
    }

    /** Each key is a command of its own, because the keys may be in different partitions. */
    private List<Step> get(Verb verb) {
        require(words.size() > 1, "usage: " + name + " KEY...");
        require(words.size() - 1 <= KEYS_PER_GET_MAX, "a " + name + " has at most " + KEYS_PER_GET_MAX + " keys");
        List<Step> steps = new ArrayList<>();
        for (int position = 1; position < words.size(); position++) {
            steps.addAll(execute(Command.of(verb, key(position))));
        }
        steps.addAll(reply("END"));
        return steps;
    }

    private Command store(Verb verb, String value) {
        require(words.size() == 5 && valueBytes().isPresent(), "usage: " + name + " KEY FLAGS 0 BYTES [noreply]");
        requireNoExpiry();
        return new Command(verb, key(1), unsigned(2, Integer.SIZE), 0, value);
    }

    private Command cas(String value) {
        require(words.size() == 6 && valueBytes().isPresent(), "usage: cas KEY FLAGS 0 BYTES VERSION [noreply]");
        requireNoExpiry();
        return new Command(Verb.CAS, key(1), unsigned(2, Integer.SIZE), unsigned(5, Long.SIZE), value);
    }

    private Command delete() {
        require(words.size() == 2, "usage: delete KEY [noreply]");
        return Command.of(Verb.DELETE, key(1));
    }

    private Command incr() {
        require(words.size() == 3, "usage: incr KEY AMOUNT [noreply]");
        return new Command(Verb.INCR, key(1), 0, unsigned(2, Long.SIZE), "");
    }

    private Command where() {
        require(words.size() == 2, "usage: where KEY");
        return Command.of(Verb.WHERE, key(1));
    }

    private String key(int position) {
        require(words.get(position).length() <= KEY_MAX_BYTES, "a key has at most " + KEY_MAX_BYTES + " bytes");
        return words.get(position);
    }

    private long unsigned(int position, int bits) {
        String word = words.get(position);
        boolean fits = word.matches("\\d{1,20}") && new BigInteger(word).bitLength() <= bits;
        require(fits, "word " + (position + 1) + " must be an unsigned number of " + bits + " bits");
        return Long.parseUnsignedLong(word);
    }

    private void requireNoExpiry() {
        require(words.get(3).equals("0"), "Ringlet has no expiry, so word 4 must be 0");
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
