package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the methods and tests that docs/raft.md names exist. */
class RaftPageTest {
    private static final Path PAGE = Path.of("docs", "raft.md");
    /**
     * Matches a link to a method: {@code [`Class.method`][Class]} or {@code [`method`][Class]}. The end of the page
     * says where each class is.
     */
    private static final Pattern LINK = Pattern.compile("\\[`(?:(\\w+)\\.)?(\\w+)`]\\[(\\w+)]");

    private static final Pattern ADDRESS = Pattern.compile("(?m)^\\[(\\w+)]: (\\S+)$");
    private static final String SOURCES = "../src/(?:main|test)/java/";

    /** A row of the table for Figure 2, or of the table for changes of the voters. */
    record Rule(String text, String code, String test) {
        @Override
        public String toString() {
            return text;
        }
    }

    static List<Rule> rules() throws IOException {
        List<Rule> rules = new ArrayList<>();
        for (String line : Files.readAllLines(PAGE)) {
            String[] cells = line.split(" \\| ");
            if (cells.length == 3 && LINK.matcher(cells[1]).find()) {
                rules.add(new Rule(cells[0].substring(2), cells[1], cells[2]));
            }
        }
        return rules;
    }

    @Test
    void thePageHasItsTablesOfRules() throws IOException {
        assertThat(rules()).hasSizeGreaterThanOrEqualTo(30);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void everyRuleHasItsCodeAndItsTest(Rule rule) throws IOException {
        Method code = method(rule.code);
        Method test = method(rule.test);

        assertThat(code.getDeclaringClass().getPackageName()).isEqualTo(Raft.class.getPackageName());
        assertThat(test.isAnnotationPresent(Test.class) || test.isAnnotationPresent(ParameterizedTest.class))
                .as("%s is a test", test)
                .isTrue();
    }

    /** Checks the whole page, and not only the tables. */
    @Test
    void everyLinkToCodeExists() throws IOException {
        Matcher links = LINK.matcher(Files.readString(PAGE));
        while (links.find()) {
            method(links.group());
        }
        for (String address : addresses().values()) {
            assertThat(PAGE.resolveSibling(address)).exists();
        }
    }

    private static Map<String, String> addresses() throws IOException {
        Map<String, String> addresses = new HashMap<>();
        Matcher found = ADDRESS.matcher(Files.readString(PAGE));
        while (found.find()) {
            addresses.put(found.group(1), found.group(2));
        }
        return addresses;
    }

    /** The method that a cell links to. */
    private static Method method(String cell) throws IOException {
        Matcher link = LINK.matcher(cell);
        assertThat(link.find()).as("\"%s\" links to a method", cell).isTrue();
        assertThat(addresses()).containsKey(link.group(3));
        String file = addresses().get(link.group(3));
        String type = file.replaceFirst(SOURCES, "").replace(".java", "").replace('/', '.');
        assertThat(type).as("the class of %s", cell).endsWith("." + link.group(3));
        assertThat(link.group(1)).as("the class in %s", cell).isIn(null, link.group(3));
        try {
            for (Method method : Class.forName(type).getDeclaredMethods()) {
                if (method.getName().equals(link.group(2))) {
                    return method;
                }
            }
        } catch (ClassNotFoundException e) {
            throw new AssertionError("docs/raft.md names " + type + ", which is no class.", e);
        }
        throw new AssertionError("docs/raft.md names " + type + "." + link.group(2) + ", which is no method.");
    }
}
