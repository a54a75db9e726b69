package io.ringleader.cli.common;

import java.io.PrintWriter;
import java.util.regex.Pattern;

/**
 * Replaces control characters by question marks, except for line feeds and tabs. Messages quote keys, names and replies
 * from outside, and an escape sequence in such a text would control the user's terminal.
 */
public final class PlainWriter extends PrintWriter {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

    public PlainWriter(PrintWriter out) {
        super(out, true);
    }

    public static String plain(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }

    @Override
    public void write(int character) {
        write(String.valueOf((char) character));
    }

    @Override
    public void write(char[] characters, int offset, int length) {
        write(new String(characters, offset, length));
    }

    @Override
    public void write(String text, int offset, int length) {
        super.write(plain(text.substring(offset, offset + length)), 0, length);
    }
}
