package io.ringleader.lab.linearizability;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the forms of EDN that a history has, so that tests can check it: maps, vectors, strings, keywords, integers,
 * booleans and nil. It refuses all other text.
 */
public final class EdnReader {
    private static final Pattern TOKEN = Pattern.compile(
            "([\\[\\]{}]|\"(?:[^\"\\\\]++|\\\\[\"\\\\u])*+\"|(?::[a-z][\\w+-]*|-?\\d+|nil|true|false)(?=[\\s,\\]}]))[\\s,]*");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

    private final String text;
    private final Matcher token;
    private int at;

    EdnReader(String text) {
        this.text = text;
        token = TOKEN.matcher(text);
    }

    /** Reads a whole history, and counts the operations of clients. The events of Jepsen's nemesis do not count. */
    public static int invocations(String history) {
        int count = 0;
        for (EdnReader reader = new EdnReader(history); reader.hasNext(); ) {
            Map<?, ?> event = (Map<?, ?>) reader.next();
            boolean isOfClient = event.get(Edn.keyword("process")) instanceof BigInteger;
            count += isOfClient && Edn.keyword("invoke").equals(event.get(Edn.keyword("type"))) ? 1 : 0;
        }
        return count;
    }

    boolean hasNext() {
        return at < text.length();
    }

    Object next() {
        String first = token();
        return switch (first.charAt(0)) {
            case '[' -> forms("]");
            case '{' -> map(forms("}"));
            case '"' ->
                ESCAPE.matcher(first.substring(1, first.length() - 1))
                        .replaceAll(escape -> Matcher.quoteReplacement(
                                escape.group(1) == null
                                        ? escape.group(2)
                                        : Character.toString(Integer.parseInt(escape.group(1), 16))));
            case ':' -> Edn.keyword(first.substring(1));
            case 'n' -> null;
            case 't', 'f' -> first.equals("true");
            default -> new BigInteger(first);
        };
    }

    private String token() {
        if (!token.region(at, text.length()).lookingAt()) {
            throw new AssertionError("The text is no EDN at character " + at + ".");
        }
        at = token.end();
        return token.group(1);
    }

    private List<Object> forms(String end) {
        List<Object> forms = new ArrayList<>();
        while (!text.startsWith(end, at)) {
            forms.add(next());
        }
        token();
        return forms;
    }

    private Map<Object, Object> map(List<Object> forms) {
        Map<Object, Object> map = new HashMap<>();
        for (int i = 0; i + 1 < forms.size(); i += 2) {
            map.put(forms.get(i), forms.get(i + 1));
        }
        if (2 * map.size() != forms.size()) {
            throw new AssertionError("These forms are no map: " + forms);
        }
        return map;
    }
}
