package io.ringleader.lab.protocol;

import io.ringleader.lab.linearizability.Answer;
import java.util.Optional;

/** One line of a reply in the text protocol, without its end. */
public record ReplyLine(String text) {
    private static final String NON_NUMERIC = "CLIENT_ERROR cannot increment or decrement non-numeric value";

    /** Returns whether the line begins an item of a {@code get} or {@code gat}. */
    public boolean isItem() {
        return text.startsWith("VALUE ");
    }

    /** Returns the length of the block that follows the line, without its line end; negative if no block follows. */
    public int blockBytes() {
        if (isItem()) {
            return Integer.parseInt(word(3));
        }
        return text.startsWith("VA ") || text.startsWith("ITEMS ") ? Integer.parseInt(word(1)) : -1;
    }

    /** Returns whether the reply ends with this line and its block. */
    public boolean endsReply() {
        return !isItem() && !text.startsWith("ITEMS ") && !text.startsWith("STAT ");
    }

    /** Only for an item. */
    public String key() {
        return word(1);
    }

    /** Only for an item. */
    public int flags() {
        return Integer.parseUnsignedInt(word(2));
    }

    /** Only for an item. Empty unless the command has asked for cas ids. */
    public Optional<Long> cas() {
        String[] words = text.split(" ");
        return words.length == 5 ? Optional.of(Long.parseUnsignedLong(words[4])) : Optional.empty();
    }

    /** Returns what the line says about a classic command without a value; empty if the command has failed. */
    public Optional<Answer> answer() {
        if (!text.isEmpty() && Character.isDigit(text.charAt(0))) {
            return Optional.of(Answer.number(Long.parseUnsignedLong(text)));
        }
        return switch (text) {
            case "STORED", "NOT_STORED", "EXISTS", "NOT_FOUND", "DELETED", "TOUCHED", "OK" ->
                Optional.of(Answer.of(Answer.Status.valueOf(text)));
            case NON_NUMERIC -> Optional.of(Answer.nonNumeric());
            default -> Optional.empty();
        };
    }

    private String word(int index) {
        return text.split(" ")[index];
    }
}
