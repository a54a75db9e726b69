package io.ringleader.lab.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The words of one line of a script. Each method takes the next words. If they are not what the command needs, it
 * throws {@link ScriptError}.
 */
public final class ScriptWords {
    /** Thrown before a command has changed anything. The message says what is wrong, and what would be right. */
    public static final class ScriptError extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ScriptError(String message) {
            super(message);
        }
    }

    private static final Pattern SPACE = Pattern.compile("\\s+");

    private final String line;
    private final List<String> words;
    private final RaftCluster cluster;
    private int next;

    /** @param cluster null before the command {@code nodes} */
    ScriptWords(String line, RaftCluster cluster) {
        this.line = line.strip();
        this.words = Arrays.asList(SPACE.split(this.line));
        this.cluster = cluster;
    }

    // ---- words

    boolean hasMore() {
        return next < words.size();
    }

    /** @param what the meaning of the word, for the error if the word is missing */
    String word(String what) {
        if (!hasMore()) {
            throw new ScriptError("\"" + line + "\" ends too early: " + what + " is missing.");
        }
        return words.get(next++);
    }

    /** Takes the next word if it is this word. Returns whether it is. */
    boolean skip(String word) {
        boolean isNext = hasMore() && words.get(next).equals(word);
        next += isNext ? 1 : 0;
        return isNext;
    }

    void expect(String word) {
        if (!skip(word)) {
            throw new ScriptError("In \"" + line + "\", the word \"" + word + "\" belongs "
                    + (hasMore() ? "before \"" + words.get(next) + "\"." : "at the end."));
        }
    }

    /** Takes all words that are left. */
    String rest(String what) {
        String first = word(what);
        String text = String.join(" ", words.subList(next - 1, words.size()));
        next = words.size();
        return first.isEmpty() ? first : text;
    }

    void end() {
        if (hasMore()) {
            throw new ScriptError("\"" + line + "\" should end before \"" + words.get(next) + "\".");
        }
    }

    // ---- numbers

    long number(String what, long min, long max) {
        String word = word(what);
        if (isNumber(word) && Long.parseLong(word) >= min && Long.parseLong(word) <= max) {
            return Long.parseLong(word);
        }
        throw new ScriptError("In \"" + line + "\", " + what + " must be a number from " + min + " to " + max
                + ", not \"" + word + "\".");
    }

    private static boolean isNumber(String word) {
        return !word.isEmpty() && word.length() < 18 && word.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    /** Takes the numbers that come next, at least one. */
    List<Long> numbers(String what, long min, long max) {
        List<Long> numbers = new ArrayList<>();
        do {
            numbers.add(number(what, min, max));
        } while (hasMore() && isNumber(words.get(next)));
        return numbers;
    }

    // ---- nodes

    /** Throws if no command {@code nodes} has created a cluster yet. */
    void needCluster() {
        if (cluster == null) {
            throw new ScriptError("There is no cluster yet. Create one first, for example with \"nodes 3\".");
        }
    }

    /** Takes a node that exists. */
    int node() {
        return nodeThat(node -> true, "");
    }

    int running() {
        return nodeThat(RaftNode::isUp, "is down. \"restart N\" starts it again.");
    }

    int stopped() {
        return nodeThat(node -> !node.isUp(), "runs already. \"crash N\" stops it.");
    }

    private int nodeThat(Predicate<RaftNode> condition, String otherwise) {
        needCluster();
        int id = (int) number("the node", 1, Integer.MAX_VALUE);
        RaftNode node = cluster.node(id);
        if (node == null) {
            throw new ScriptError("There is no node " + id + ". The nodes are "
                    + cluster.nodes().stream()
                            .map(each -> String.valueOf(each.id))
                            .collect(Collectors.joining(", "))
                    + ".");
        }
        if (!condition.test(node)) {
            throw new ScriptError("Node " + id + " " + otherwise.replace("N", String.valueOf(id)));
        }
        return id;
    }

    /**
     * Takes the sender or the receiver of messages. 0 stands for any node. The node may be gone already, because its
     * messages can still arrive.
     */
    int nodeOfMessage() {
        needCluster();
        String word = hasMore() ? words.get(next) : "";
        return word.equals("0") || (isNumber(word) && cluster.isLost(Long.parseLong(word)))
                ? (int) number("the node", 0, Integer.MAX_VALUE)
                : node();
    }

    /** Takes all remaining words, which must be running nodes. */
    List<Integer> allRunning() {
        List<Integer> ids = new ArrayList<>();
        while (hasMore()) {
            ids.add(running());
        }
        return ids;
    }
}
