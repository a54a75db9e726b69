package io.ringleader.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SystemClockTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void theOriginNamesTheBootAndTheTimeNamespaceInOneLine() {
        assertThat(SystemClock.INSTANCE.monotonicOrigin().orElseThrow()).matches("[0-9a-f-]{36}( \\w+ -?\\d+ \\d+)*");
    }
}
