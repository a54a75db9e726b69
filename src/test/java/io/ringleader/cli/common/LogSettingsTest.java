package io.ringleader.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogSettingsTest {
    @AfterEach
    void forget() {
        System.clearProperty(LogSettings.FORMAT);
        System.clearProperty(LogSettings.LEVEL);
    }

    private static List<String> apply(String format, String level) {
        return LogSettings.apply(Map.of(LogSettings.FORMAT, format, LogSettings.LEVEL, level));
    }

    @Test
    void capitalsAndOtherNamesAreUnderstood() {
        assertThat(apply(" JSON", "Warning")).isEmpty();
        assertThat(System.getProperty(LogSettings.FORMAT)).isEqualTo("json");
        assertThat(System.getProperty(LogSettings.LEVEL)).isEqualTo("warn");
    }

    @Test
    void aWrongValueIsReplacedByTheDefault() {
        assertThat(apply("xml", "loud"))
                .containsExactly(
                        "RINGLEADER_LOG_FORMAT is \"xml\" but must be one of text, json. It is text now.",
                        "RINGLEADER_LOG_LEVEL is \"loud\" but must be one of info, off, error, warn, debug, trace, all."
                                + " It is info now.");
        assertThat(System.getProperty(LogSettings.FORMAT)).isEqualTo("text");
        assertThat(System.getProperty(LogSettings.LEVEL)).isEqualTo("info");
    }

    @Test
    void anEmptyValueMeansTheDefault() {
        assertThat(apply("", "")).isEmpty();
        assertThat(System.getProperty(LogSettings.LEVEL)).isEqualTo("info");
    }
}
