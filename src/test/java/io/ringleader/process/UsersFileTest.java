package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersFileTest {
    private final List<Map<String, String>> used = new ArrayList<>();
    private Path path;
    private UsersFile file;

    @BeforeEach
    void open(@TempDir Path directory) {
        path = directory.resolve("users");
        file = new UsersFile(path, used::add);
    }

    private void poll(String... contents) throws IOException {
        for (String content : contents) {
            Files.writeString(path, content);
            file.poll();
        }
    }

    @Test
    void eachChangeIsUsedOnce() throws IOException {
        poll("ann:apple", "ann:apple", "ann:apple", "bob:berry", "bob:berry", "bob:berry");
        assertThat(used).isEqualTo(List.of(Map.of("ann", "apple"), Map.of("bob", "berry")));
    }

    @Test
    void aHalfWrittenFileIsNotUsed() throws IOException {
        poll("ann:a", "ann:apple", "ann:apple");
        assertThat(used).isEqualTo(List.of(Map.of("ann", "apple")));
    }

    @Test
    void aMissingEmptyOrBrokenFileKeepsTheUsersUntilItIsCorrected() throws IOException {
        file.poll();
        file.poll();
        poll("", "", "bob", "bob", "bob:berry", "bob:berry");
        assertThat(used).isEqualTo(List.of(Map.of("bob", "berry")));
    }
}
