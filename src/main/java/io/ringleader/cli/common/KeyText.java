package io.ringleader.cli.common;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keys as text for a terminal. A binary client can store any bytes as a key, so {@code \x20} stands for a byte that
 * cannot be printed as part of a word. {@link #parse} accepts each text of {@link #of}.
 */
public final class KeyText {
    private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Z}]|\\\\(?=x)");
    private static final Pattern UNPRINTABLE_IN_ASCII = Pattern.compile("[^!-~]|\\\\(?=x)");
    private static final HexFormat HEX = HexFormat.of().withPrefix("\\x");

    private KeyText() {}

    public static String of(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        boolean isUtf8 = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), key);
        var charset = isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        return (isUtf8 ? UNPRINTABLE : UNPRINTABLE_IN_ASCII)
                .matcher(new String(key, charset))
                .replaceAll(found ->
                        Matcher.quoteReplacement(HEX.formatHex(found.group().getBytes(charset))));
    }

    public static byte[] parse(String text) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(text);
        int from = 0;
        for (; escape.find(); from = escape.end()) {
            key.writeBytes(text.substring(from, escape.start()).getBytes(StandardCharsets.UTF_8));
            key.write(HexFormat.fromHexDigits(escape.group(1)));
        }
        key.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
        return key.toByteArray();
    }
}
