package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringleader.lab.browser.JsonReader;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs all levels on one program with all their variants, as the page does. */
@Tag("long")
class LevelTest {
    private static final int TITLE_CHARS_MAX = 30;

    @TempDir
    static Path directory;

    private static WovenClasses woven;

    @BeforeAll
    static void weave() throws IOException {
        woven = WovenClasses.of(Level.all().stream().map(Level::name).toList(), directory);
    }

    @AfterAll
    static void close() throws IOException {
        woven.close();
    }

    static List<Level> levels() throws IOException {
        return Level.all();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("levels")
    void aSolutionBreaksTheNamedPropertyAtItsEnd(Level level) throws Exception {
        List<String> solution = level.solution();

        List<Map<?, ?>> answers = run(level.name(), level.begin(), solution);

        Map<?, ?> last = answers.remove(answers.size() - 1);
        assertThat(answers).noneMatch(answer -> answer.containsKey("broken"));
        assertThat((Map<?, ?>) last.get("broken")).isNotNull();
        assertThat(((Map<?, ?>) last.get("broken")).get("property"))
                .isEqualTo(level.texts().get("property"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("levels")
    void aSolutionDoesNoDamageToTheRealRaft(Level level) throws Exception {
        List<Map<?, ?>> answers = run("", level.begin(), level.solution());

        assertThat(answers).noneMatch(answer -> answer.containsKey("broken"));
    }

    /** Sends the lines to a session of the page, and returns its answers. */
    private static List<Map<?, ?>> run(String variant, List<String> begin, List<String> solution) throws Exception {
        List<String> lines = new ArrayList<>(begin);
        lines.addAll(solution);
        List<Map<?, ?>> answers = woven.play(variant, lines);
        assertThat(answers).noneMatch(answer -> answer.containsKey("error"));
        return answers;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.ringleader.raft.RaftScriptTest#scripts")
    void theRealRaftAmongVariantsLeavesTheSameTrace(String script) throws Exception {
        woven.find("io.ringleader.lab.script.Variant")
                .getMethod("choose", String.class)
                .invoke(null, "");
        Constructor<?> create = woven.find("io.ringleader.raft.RaftScriptTest").getDeclaredConstructor();
        create.setAccessible(true);
        Method test = create.getDeclaringClass().getDeclaredMethod("aScriptLeavesTheTraceInItsFile", String.class);
        test.setAccessible(true);

        assertThatCode(() -> test.invoke(create.newInstance(), script)).doesNotThrowAnyException();
    }

    @Test
    void titlesFitIntoTheList() throws IOException {
        assertThat(Level.all())
                .hasSizeGreaterThanOrEqualTo(8)
                .allSatisfy(level -> assertThat(level.texts().get("title")).hasSizeLessThan(TITLE_CHARS_MAX));
    }

    @Test
    void withoutARepositoryThePageGetsTheWholeMethod() throws IOException {
        assertThat((String) twoLeaders(false).get("source"))
                .startsWith("void onRequestVote(")
                .endsWith("\n}");
    }

    @Test
    void withARepositoryThePageGetsTheLineOfTheRule() throws IOException {
        Map<?, ?> level = twoLeaders(true);

        List<String> lines = Files.readAllLines(Path.of((String) level.get("file")));
        assertThat(lines.get(((Double) level.get("line")).intValue() - 1)).contains((String) level.get("code"));
    }

    private static Map<?, ?> twoLeaders(boolean linksToCode) throws IOException {
        return ((List<?>) JsonReader.parse(Level.json(linksToCode)))
                .stream()
                        .map(each -> (Map<?, ?>) each)
                        .filter(each -> each.get("name").equals("two-leaders"))
                        .findFirst()
                        .orElseThrow();
    }

    @Test
    void thePageGetsTheRuleInTheCode() throws IOException {
        Map<?, ?> level = twoLeaders(false);

        assertThat(level.get("file")).isEqualTo("src/main/java/io/ringleader/raft/Election.java");
        assertThat(level.get("method")).isEqualTo("onRequestVote");
        assertThat(level.get("changed")).isEqualTo("boolean isVoteFree = true;");
    }
}
