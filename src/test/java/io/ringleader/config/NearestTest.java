package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NearestTest {
    private static final List<String> KNOWN = List.of("heartbeat_millis", "memory_bytes");

    @Test
    void aTypingErrorIsRecognised() {
        assertThat(Nearest.suggestion("hartbeat_milis", KNOWN)).isEqualTo("Did you mean heartbeat_millis?");
        assertThat(Nearest.suggestion("heartbeat_ms", KNOWN)).isEqualTo("Did you mean heartbeat_millis?");
    }

    @Test
    void aNameLikeNoOtherIsAnsweredWithAllThatAreKnown() {
        assertThat(Nearest.suggestion("colour", KNOWN)).isEqualTo("Known here: heartbeat_millis, memory_bytes.");
    }

    @Test
    void theDistanceIsTheNumberOfEdits() {
        assertThat(Nearest.distance("kitten", "sitting")).isEqualTo(3);
        assertThat(Nearest.distance("", "abc")).isEqualTo(3);
    }
}
