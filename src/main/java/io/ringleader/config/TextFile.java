package io.ringleader.config;

import io.ringleader.loop.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the text files that people write: in UTF-8, or in UTF-16 with a byte-order mark, with the line ends of any
 * system.
 */
final class TextFile {
    private static final String BYTE_ORDER_MARK = "\ufeff";
    /**
     * Characters that look like a quotation mark, an apostrophe or a minus, but that {@link #isOdd} cannot recognize by
     * their Unicode category.
     */
    private static final String MORE_LOOK_ALIKES = "\u201a\u201e\u2032\u2033\u2212";

    /**
     * Replaces the text of {@link #oddity} in messages about secrets. The usual text names the odd character, but no
     * character of a secret may be logged.
     */
    static final String SECRET_ODDITY =
            "It has a typographic or invisible character, or a space at its beginning or end.";

    private static final String SAVE_AGAIN = "Save the file as UTF-8.";

    private TextFile() {}

    /** Returns the text without a byte-order mark. Each line ends with a line feed. */
    static String read(Path file) throws ConfigException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException _) {
            throw unreadable(file, 0, "There is no such file.", "");
        } catch (IOException e) {
            throw unreadable(file, 0, "The file cannot be read: " + Reason.of(e) + ".", "");
        }
        String text = decode(file, bytes);
        return (text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text).replaceAll("\r\n?", "\n");
    }

    static boolean exists(Path path) {
        return Files.exists(path);
    }

    private static String decode(Path file, byte[] bytes) throws ConfigException {
        int start = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | bytes[1] & 0xff;
        Charset charset = start == 0xfeff || start == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        int zero =
                charset == StandardCharsets.UTF_8 ? new String(bytes, StandardCharsets.ISO_8859_1).indexOf('\0') : -1;
        if (zero >= 0) {
            throw unreadable(
                    file,
                    lineAt(new String(bytes, 0, zero, StandardCharsets.ISO_8859_1)),
                    "There is a zero byte, as in UTF-16 without a byte-order mark or in a damaged file.",
                    SAVE_AGAIN);
        }
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        if (decoder.decode(in, out, true).isError()) {
            throw unreadable(
                    file,
                    lineAt(out.flip().toString()),
                    "The byte " + Integer.toHexString(in.get() & 0xff) + " is not " + charset
                            + ". Perhaps the file was saved in a Windows code page.",
                    SAVE_AGAIN);
        }
        return out.flip().toString();
    }

    /** Returns the number of the last line of this text, which is the beginning of a file. */
    private static int lineAt(String beginning) {
        return 1 + (int) beginning.chars().filter(c -> c == '\n').count();
    }

    static ConfigException unreadable(Path file, int line, String problem, String remedy) {
        return new ConfigException(List.of(new ConfigProblem(file.toString(), line, "", problem, remedy)));
    }

    /**
     * Returns a sentence about the first character of the text that is invisible or looks like another character, such
     * as a no-break space from a web page. If there is no such character, the sentence is about a space at the
     * beginning or end. Returns an empty text if there is nothing to report.
     */
    static String oddity(String text) {
        return text.codePoints()
                .filter(TextFile::isOdd)
                .mapToObj(c -> String.format("It has a %s (U+%04X).", Character.getName(c), c))
                .findFirst()
                .orElse(text.equals(text.strip()) ? "" : "It has a space at its beginning or end.");
    }

    private static boolean isOdd(int c) {
        return switch (Character.getType(c)) {
            case Character.INITIAL_QUOTE_PUNCTUATION,
                    Character.FINAL_QUOTE_PUNCTUATION,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            case Character.SPACE_SEPARATOR -> c != ' ';
            case Character.DASH_PUNCTUATION -> c != '-';
            default -> MORE_LOOK_ALIKES.indexOf(c) >= 0;
        };
    }
}
