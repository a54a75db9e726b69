package io.ringleader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the links and the names of classes in README.md and all other pages. */
class PagesTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern NAME =
            Pattern.compile("`([A-Z][a-z]+[A-Z]\\w*|[A-Z][a-z]+(?=\\.))(?:\\.(\\w+))?(?:\\(\\))?`");
    private static final Pattern TYPE = Pattern.compile("(?:class|interface|record|enum) (\\w+)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    /** For each name of a type, the texts of the files that declare such a type. */
    private static final Map<String, List<String>> SOURCES = new HashMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                String source = Files.readString(file);
                Matcher types = TYPE.matcher(source);
                while (types.find()) {
                    SOURCES.computeIfAbsent(types.group(1), name -> new ArrayList<>())
                            .add(source);
                }
            }
        }
    }

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        for (String directory : List.of("", "docs", "jepsen", "deploy", "src")) {
            int depth = directory.equals("deploy") || directory.equals("src") ? Integer.MAX_VALUE : 1;
            try (Stream<Path> files = Files.walk(Path.of(directory), depth)) {
                files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
            }
        }
        return pages;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void everyLinkHasATarget(Path page) throws IOException {
        Matcher links = LINK.matcher(withoutCode(page));
        while (links.find()) {
            String address = links.group(1);
            if (address.contains("://")) {
                continue;
            }
            Path target = address.isEmpty() ? page : page.resolveSibling(address);
            assertThat(target).exists();
            if (address.endsWith("play.html") && links.group(2) != null) {
                assertThat(Files.readString(Path.of("src/lab/course/levels.toml"))
                                .toLowerCase(Locale.ROOT))
                        .contains(links.group(2).replace('-', ' ').replaceFirst("level/(.*)/", "title = \"$1\""));
            } else if (links.group(2) != null) {
                assertThat(anchors(target)).as("headings of %s", target).contains(links.group(2));
            }
        }
    }

    /**
     * Checks the pages that explain the code. Each name like {@code RaftHost} or {@code Raft.suspect} must exist in the
     * sources.
     */
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "CONTRIBUTING.md",
                "RELEASING.md",
                "src/lab/README.md",
                "docs/architecture.md",
                "docs/guarantees.md",
                "docs/raft.md",
                "docs/ringlet.md",
                "docs/tour.md",
                "docs/transaction-tour.md",
                "docs/glossary.md"
            })
    void codeThatPagesNameExists(Path page) throws IOException {
        requireNamesExist(Files.readString(page));
    }

    @Test
    void theTestsOfEachGuaranteeExist() throws IOException {
        String page = Files.readString(Path.of("docs/verification.md"));

        requireNamesExist(
                page.substring(page.indexOf("## The tests of each guarantee"), page.indexOf("## Specification")));
    }

    private static void requireNamesExist(String text) {
        Matcher names = NAME.matcher(text);
        while (names.find()) {
            assertThat(SOURCES.keySet()).contains(names.group(1));
            if (names.group(2) != null) {
                assertThat(SOURCES.get(names.group(1)).stream().anyMatch(source -> source.contains(names.group(2))))
                        .as("%s has %s", names.group(1), names.group(2))
                        .isTrue();
            }
        }
    }

    @Test
    void theIndexLinksEveryPageOfTheManual() throws IOException {
        Path index = Path.of("docs/README.md");

        assertThat(index)
                .content()
                .contains(pages().stream()
                        .filter(page -> page.startsWith("docs") && !page.equals(index))
                        .map(page -> "(" + page.getFileName() + ")")
                        .toList());
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"docs/ringlet.md", "docs/tour.md", "docs/transaction-tour.md"})
    void aTourShowsWholeMethodsAsTheyAre(Path tour) throws IOException {
        assertThat(tour).content().contains("```java");
        assertThat(Excerpts.notWholeMethods(tour))
                .as("Copy the whole method into %s, and check the text around it", tour)
                .isEmpty();
    }

    @Test
    void aWholeMethodLacksNoLine() {
        String source = "class A {\n    void m() {\n        if (a) {\n            b();\n        }\n    }\n}\n";

        assertThat(Excerpts.isWholeMethod("void m() {\n    if (a) {\n        b();\n    }\n}", source))
                .isTrue();
        assertThat(List.of("void m() {\n    ...\n}", "void m() {\n    if (a) {", "if (a) {\n    b();\n}", "    }\n}"))
                .noneMatch(part -> Excerpts.isWholeMethod(part, source));
    }

    @Test
    void everyExcerptInTheReadmeOfTheLibraryMatchesItsSource() throws IOException {
        Path page = Path.of("src/main/java/io/ringleader/raft/README.md");

        assertThat(page).content().contains("```java");
        assertThat(Excerpts.outdated(page))
                .as("Copy the new code into %s, and check the text around it", page)
                .isEmpty();
    }

    @Test
    void anExcerptMayOmitLinesButNotChangeOrReorderThem() {
        String source = "    a();\n    b();\n    c();";

        assertThat(Excerpts.missingPart("a();\n...\nc();", source)).isEmpty();
        assertThat(Excerpts.missingPart("a();\nc();", source)).contains("a();\nc();");
        assertThat(Excerpts.missingPart("c();\n...\na();", source)).contains("a();");
    }

    @Test
    void theReadmeOfTheLibraryNamesTheVersionOfTheProject() throws IOException {
        String version = Files.readAllLines(Path.of("pom.xml")).stream()
                .filter(line -> line.startsWith("  <version>"))
                .findFirst()
                .orElseThrow();

        assertThat(Files.readAllLines(Path.of("src/main/java/io/ringleader/raft/README.md")))
                .filteredOn(line -> line.contains("<version>"))
                .containsExactly(version);
    }

    private static String withoutCode(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "").replaceAll("`[^`\n]*`", "code");
    }

    /** The anchors that GitHub makes of headings. */
    private static List<String> anchors(Path page) throws IOException {
        List<String> anchors = new ArrayList<>();
        Matcher headings = HEADING.matcher(Files.readString(page));
        while (headings.find()) {
            anchors.add(headings.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-'));
        }
        return anchors;
    }
}
