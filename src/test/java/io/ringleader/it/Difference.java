package io.ringleader.it;

import io.ringleader.it.CommandScript.Ending;
import io.ringleader.it.CommandScript.Packet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** The intended differences from memcached. docs/compatibility.md has a bullet for each, which begins with these words. */
enum Difference {
    NO_EVICTION("evicts only"),
    REFUSED_SET_CHANGES_NOTHING("keeps the old value"),
    ITEM_LIMIT_IS_OF_THE_VALUE("counts only the value"),
    /** Random scripts have no exptime above 2^31 - 1. */
    FAR_DATES("keeps an item until"),
    UNSIGNED_NEGATIVE_EXPTIMES("takes the last 365 days"),
    FLUSH_DELAY_HAS_32_BITS("refuses a delay of"),
    LONG_KEY_IN_GET("answers a key that is too long"),
    LONG_LINE_GETS_AN_ERROR("sends an error before"),
    GET_LINE_HAS_AN_END("limits the line"),
    /** Memcached pads a number only if it changes the item in place. It cannot do so while it is sending the item. */
    PADDING_DOES_NOT_DEPEND_ON_THE_PIPELINE("always pads"),
    /**
     * In memcached, a {@code flush_all} with a delay may bring back items that an earlier {@code flush_all} has
     * removed.
     */
    WHAT_IS_FLUSHED_STAYS_SO("never lets a delayed"),
    KEY_TEXT_IS_THAT_OF_THE_REQUEST("returns a key"),
    WRONG_PASSWORD_DOES_NOT_CLOSE("keeps a connection open after a wrong password"),
    REFUSAL_DOES_NOT_CLOSE("keeps a binary connection open"),
    /** After a refused {@code ms}, or after the end of a binary connection, memcached may use an old CAS id again. */
    CAS_IDS_GROW("gives each key increasing");

    private static final Pattern ARITHMETIC = Pattern.compile("incr|decr|ma |op=[01][56]");
    private static final Pattern RETRIEVAL = Pattern.compile("get|gat|mg |op=(0[09cd]|1[cde]|2[34])");
    private static final Pattern META_STATUS = Pattern.compile("HD|VA|EN|NF|NS|EX");
    private static final Base64.Decoder BASE64 = Base64.getDecoder();

    final String firstWords;

    Difference(String firstWords) {
        this.firstWords = firstWords;
    }

    /**
     * Whether the packet must end before this command, because of {@link #PADDING_DOES_NOT_DEPEND_ON_THE_PIPELINE} or
     * {@link #CAS_IDS_GROW}.
     */
    static boolean endsPacket(List<String> commands, String next) {
        if (!commands.isEmpty() && hasBadData(commands.getLast())) {
            return true;
        }
        return ARITHMETIC.matcher(next.replace("\\|", "")).find()
                && commands.stream()
                        .anyMatch(command ->
                                RETRIEVAL.matcher(command.replace("\\|", "")).find());
    }

    /** Whether this is an {@code ms} whose value does not have the announced length. */
    private static boolean hasBadData(String command) {
        if (!command.replace("\\|", "").startsWith("ms ")) {
            return false;
        }
        StringBuilder text = new StringBuilder();
        for (byte[] part : CommandScript.parts(command, key -> "1")) {
            text.append(new String(part, StandardCharsets.ISO_8859_1));
        }
        String[] lineAndData = text.toString().split("\n", 2);
        String[] words = lineAndData[0].trim().split(" +");
        return words.length > 2
                && words[2].matches("\\d{1,9}")
                && !(lineAndData[1].length() == Integer.parseInt(words[2]) + 2 && lineAndData[1].endsWith("\r\n"));
    }

    /** {@link #LONG_KEY_IN_GET}: memcached adds an empty line to its error. */
    static List<Answer> withoutStrayLines(List<Answer> answers) {
        return answers.stream().filter(answer -> !answer.line().isEmpty()).toList();
    }

    /**
     * For {@link #KEY_TEXT_IS_THAT_OF_THE_REQUEST}: replaces a key in base64, and the {@code b} after it, by the key
     * itself. So it does not matter in which form a server answers the key of a meta command.
     */
    static String[] withPlainKey(String[] words) {
        for (int i = 1; i + 1 < words.length && META_STATUS.matcher(words[0]).matches(); i++) {
            if (words[i].startsWith("k") && words[i + 1].equals("b")) {
                List<String> plain = new ArrayList<>(List.of(words));
                plain.remove(i + 1);
                byte[] key = BASE64.decode(words[i].substring(1));
                plain.set(i, "k" + new String(key, StandardCharsets.ISO_8859_1));
                return plain.toArray(String[]::new);
            }
        }
        return words;
    }

    /**
     * For {@link #KEY_TEXT_IS_THAT_OF_THE_REQUEST} in answers to {@code me}, which do not say whether the key is in
     * base64.
     */
    static boolean areTextsOfOneKey(String reference, String ours) {
        if (reference.equals(ours)) {
            return true;
        }
        try {
            return new String(BASE64.decode(reference), StandardCharsets.ISO_8859_1).equals(ours);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** For {@link #REFUSAL_DOES_NOT_CLOSE}: the answers of memcached without the end of the connection. */
    static List<Answer> withoutClosing(Packet packet, List<Answer> answers) {
        int last = answers.size() - 1;
        return packet.ending() == Ending.REFUSED
                        && last >= 0
                        && answers.get(last).equals(Answer.CLOSED)
                ? answers.subList(0, last)
                : answers;
    }

    /** For {@link #LONG_LINE_GETS_AN_ERROR}: the answers of Ringleader without this error, if it comes just before the end. */
    static List<Answer> withoutErrorOfLongLine(List<Answer> answers) {
        List<Answer> rest = new ArrayList<>(answers);
        int error = rest.indexOf(Answer.CLOSED) - 1;
        if (error >= 0 && rest.get(error).line().startsWith("CLIENT_ERROR a line may have up to ")) {
            rest.remove(error);
        }
        return rest;
    }
}
