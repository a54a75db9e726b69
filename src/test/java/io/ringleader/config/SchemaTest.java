package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class SchemaTest {
    private static final long MIB = 1 << 20;

    @Test
    void theManualHasEachSettingWithItsScopeAndItsDefault() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("docs/configuration.md")).stream()
                .filter(
                        line -> line.matches(
                                "\\| `(cluster|cache|ring|timeouts|limits)\\.\\w+` \\| (fixed|repartition|ring|cluster|node) .*"))
                .toList();
        assertThat(rows).hasSameSizeAs(Schema.ALL);
        for (Setting<?> setting : Schema.ALL) {
            Setting.Scope scope = setting.scope() == Setting.Scope.SECRET ? Setting.Scope.NODE : setting.scope();
            String start = "| `" + setting + "` | " + scope.name().toLowerCase(Locale.ROOT) + " | "
                    + shown(setting.fallback()) + " |";
            assertThat(rows).as(start).anyMatch(row -> row.startsWith(start));
        }
    }

    private static String shown(Object value) {
        if (value instanceof Long bytes && bytes > 0 && bytes % MIB == 0) {
            return bytes / MIB + " MiB";
        }
        return value.equals("") || value.equals(List.of()) || value.equals(0L) ? "none" : value.toString();
    }
}
