package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotCacheTest {
    @TempDir
    Path directory;

    private Path jar;
    private Path cache;

    @BeforeEach
    void build() throws IOException {
        jar = Files.writeString(directory.resolve("ringleader.jar"), "first");
        cache = Files.createFile(AotCache.of(jar));
    }

    @Test
    void aNodeThatLocalRestartsAfterANewBuildGetsNoOldCache() throws IOException {
        List<String> flags = List.of("-Xmx1g", "-XX:AOTCache=" + cache);
        assertThat(AotCache.withoutStale(flags, jar)).isEqualTo(flags);

        Files.writeString(jar, "other");

        assertThat(AotCache.withoutStale(flags, jar)).containsExactly("-Xmx1g");
    }

    @Test
    void onlyTheCachesOfEarlierJarsAreDeleted() throws IOException {
        Files.writeString(jar, "other");
        Path newer = Files.createFile(AotCache.of(jar));

        AotCache.deleteOthers(newer);

        assertThat(directory.toFile().listFiles()).containsExactlyInAnyOrder(jar.toFile(), newer.toFile());
    }
}
