package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the incidents end as their texts say. */
@Tag("long")
class IncidentTest {
    @TempDir
    static Path directory;

    private static WovenClasses woven;

    @BeforeAll
    static void weave() throws IOException {
        List<String> variants = Incident.all().stream()
                .map(Incident::variant)
                .filter(variant -> !variant.isEmpty())
                .toList();
        woven = WovenClasses.of(variants, directory);
    }

    @AfterAll
    static void close() throws IOException {
        woven.close();
    }

    static List<Incident> incidents() throws IOException {
        return Incident.all();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("incidents")
    void eachChoiceHasTheOutcomeThatItNames(Incident incident) throws Exception {
        assertThat(incident.choices()).anyMatch(choice -> choice.outcome().equals("saved"));
        for (Incident.Choice choice : incident.choices()) {
            assertThat(outcome(incident.variant(), both(incident.begin(), choice.commands()), incident.then()))
                    .as(choice.text())
                    .isEqualTo(choice.outcome());
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("incidents")
    void theClusterIsNotSavedWithoutTheReader(Incident incident) throws Exception {
        assertThat(outcome(incident.variant(), incident.begin(), incident.then()))
                .isNotEqualTo("saved");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("incidents")
    void theRealRaftIsSavedWithoutTheReader(Incident incident) throws Exception {
        assertThat(outcome("", incident.realBegin(), incident.then())).isEqualTo("saved");
    }

    private static String outcome(String variant, List<String> before, List<String> then) throws Exception {
        List<Map<?, ?>> answers = woven.play(variant, both(before, then));
        assertThat(answers.subList(0, before.size())).noneMatch(answer -> answer.containsKey("error"));
        assertThat(answers).noneMatch(answer -> answer.containsKey("failed"));
        Map<?, ?> last = answers.getLast();
        if (last.containsKey("broken") || last.containsKey("lost")) {
            return "damaged";
        }
        return last.get("trace").toString().contains(" answers the client") ? "saved" : "stuck";
    }

    private static List<String> both(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
