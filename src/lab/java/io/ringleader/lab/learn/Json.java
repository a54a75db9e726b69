package io.ringleader.lab.learn;

/** Writes JSON, and adds the commas itself. It uses no library, because it also runs in a browser. */
final class Json {
    private static final String HEX = "0123456789abcdef";

    private final StringBuilder text = new StringBuilder();

    /** Begins an object with <code>{</code>, or a list with {@code [}. */
    Json begin(char bracket) {
        comma();
        text.append(bracket);
        return this;
    }

    Json end(char bracket) {
        text.append(bracket);
        return this;
    }

    Json name(String name) {
        return value(name).end(':');
    }

    Json value(long number) {
        comma();
        text.append(number);
        return this;
    }

    Json value(boolean truth) {
        comma();
        text.append(truth);
        return this;
    }

    Json value(String value) {
        comma();
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ') {
                text.append("\\u00").append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            } else {
                text.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        text.append('"');
        return this;
    }

    Json values(Iterable<String> values) {
        begin('[');
        values.forEach(this::value);
        return end(']');
    }

    private void comma() {
        char last = text.length() == 0 ? '[' : text.charAt(text.length() - 1);
        if (last != '[' && last != '{' && last != ':') {
            text.append(',');
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
