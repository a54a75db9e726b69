package io.ringleader.invariant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.JavaCommand;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class InvariantTest {
    @Test
    void inTestsEachKindOfAssertionThrows() {
        assertThatThrownBy(() -> Invariant.require(false, "a")).hasMessage("This rule is broken: a");
        assertThatThrownBy(() -> Invariant.expect(false, "b")).hasMessage("This rule is broken: b");
        assertThatThrownBy(() -> Invariant.audit(() -> false, "c")).hasMessage("This rule is broken: c");
    }

    @Test
    void auditsAreOffOnlyDuringTheGivenTask() {
        assertThat(Invariant.withoutAudits(Invariant::isAudited)).isFalse();
        assertThat(Invariant.isAudited()).isTrue();
    }

    @Tag("check")
    @Test
    @Timeout(60)
    void inProductionOnlyARequiredRuleStopsTheProgram() throws Exception {
        Process program = new ProcessBuilder(JavaCommand.of(List.of("-ea"), Production.class))
                .redirectErrorStream(true)
                .start();

        assertThat(new String(program.getInputStream().readAllBytes(), UTF_8))
                .doesNotContain("broken: audited")
                .containsOnlyOnce("broken: expected")
                .contains("broken: required");
        assertThat(program.waitFor()).isEqualTo(1);
    }

    static final class Production {
        public static void main(String[] arguments) {
            Invariant.audit(() -> false, "audited");
            Invariant.expect(false, "expected");
            Invariant.expect(false, "expected");
            Invariant.require(false, "required");
        }
    }
}
