package io.ringleader.verify.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a trace of {@link TraceWriter}, so that tests can check it. Every field of a line must be there, in order. */
public final class TraceReader {
    private static final Pattern HEAD = Pattern.compile(" *(-?\\d+) (\\w+)");
    private static final Pattern FIELD =
            Pattern.compile(" (\\w+)=(?:\"((?:[^\"\\\\]++|\\\\[\"\\\\nrtu])*+)\"|([\\w-]+))");

    private TraceReader() {}

    /** @throws AssertionError for the first line that is wrong */
    public static List<TraceEvent> read(Reader text) throws IOException {
        BufferedReader lines = new BufferedReader(text);
        assertThat(lines.readLine()).isEqualTo(TraceWriter.FIRST_LINE);
        List<TraceEvent> events = new ArrayList<>();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            events.add(event(line));
        }
        return events;
    }

    /** @param arguments the time and the values of all fields, in their order and with their types */
    static TraceEvent make(Class<?> kind, List<Object> arguments) {
        try {
            return (TraceEvent) kind.getDeclaredConstructors()[0].newInstance(arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("No " + kind + " can be made of " + arguments + ".", e);
        }
    }

    private static TraceEvent event(String line) throws IOException {
        Matcher part = HEAD.matcher(line);
        require(part.lookingAt(), line);
        List<Object> arguments = new ArrayList<>(List.of(Long.parseLong(part.group(1))));
        String word = part.group(2);
        Class<?> kind = TraceWriter.WORDS.keySet().stream()
                .filter(each -> TraceWriter.WORDS.get(each).equals(word))
                .findFirst()
                .orElseThrow();
        for (Field field : TraceWriter.FIELDS.get(kind)) {
            part.region(part.end(), line.length()).usePattern(FIELD);
            require(part.lookingAt() && part.group(1).equals(field.getName()), line);
            arguments.add(
                    field.getType() == String.class ? unescaped(part.group(2)) : value(field.getType(), part.group(3)));
        }
        require(part.end() == line.length(), line);
        return make(kind, arguments);
    }

    private static Object value(Class<?> type, String word) {
        if (type == long.class) {
            return Long.parseLong(word);
        } else if (type == int.class) {
            return Integer.parseInt(word);
        } else if (type == boolean.class) {
            require(word.matches("true|false"), word);
            return word.equals("true");
        }
        return Stream.of(type.getEnumConstants())
                .filter(constant -> TraceWriter.wordOf((Enum<?>) constant).equals(word))
                .findFirst()
                .orElseThrow();
    }

    /** A file of properties has the same escapes. The dot keeps the spaces at the beginning of the text. */
    private static String unescaped(String text) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader("text=." + text));
        return properties.getProperty("text").substring(1);
    }

    private static void require(boolean isRight, String text) {
        if (!isRight) {
            throw new AssertionError("This is no part of a trace: " + text);
        }
    }
}
