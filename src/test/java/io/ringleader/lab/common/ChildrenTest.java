package io.ringleader.lab.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.invariant.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildrenTest {
    @Test
    void aProcessThatHasLoggedABrokenRuleFailsItsTest(@TempDir Path folder) throws IOException {
        Throwable violation = catchThrowable(() -> Invariant.require(false, "a rule"));
        Process process = Children.start(List.of("echo", violation.toString()), Map.of(), folder.resolve("log"));
        assertThatThrownBy(() -> Children.awaitExit(process)).hasMessageContaining("a rule");
    }

    @Test
    void aStarvedProcessStopsAndRunsInTurnUntilTheShellEnds() throws IOException {
        Process process = Children.start(new ProcessBuilder("cat"));
        try {
            Process shell = Children.starve(process.pid(), 30, 100);
            for (boolean isPaused : List.of(true, false, true)) {
                Await.until("paused is " + isPaused, Children.PATIENCE, () -> Children.isPaused(process) == isPaused);
            }
            shell.getOutputStream().close();
            assertThat(Children.awaitExit(shell)).isZero();
            assertThat(Children.isPaused(process)).isFalse();
        } finally {
            Children.kill(process);
        }
    }
}
