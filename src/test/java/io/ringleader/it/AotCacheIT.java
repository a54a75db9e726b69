package io.ringleader.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.local.AotCache;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs the launcher and the jar as a package does, with the ahead-of-time cache that {@code make build} has made. */
@Timeout(300)
@Tag("long")
class AotCacheIT {
    private static final String THIS_RELEASE = "A strongly consistent";
    /** As long as {@link #THIS_RELEASE}, so that it can replace that text in a class file. */
    private static final String OTHER_RELEASE = "Another release, with";

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private Path root;
    private Path jar;
    private Path cache;

    /** @param cachedProcesses how many processes have taken picocli from the cache */
    private record Run(String output, int cachedProcesses) {}

    @BeforeEach
    void install() throws IOException {
        if (!Files.exists(Processes.CACHE)) {
            processes.ringleader("prepare").with(0);
        }
        root = processes.directory().resolve("a package");
        Path launcher = Files.createDirectories(root.resolve("bin")).resolve("ringleader");
        Files.copy(Path.of("bin/ringleader"), launcher, COPY_ATTRIBUTES);
        jar = Files.createDirectory(root.resolve("lib")).resolve("ringleader.jar");
        Files.copy(Processes.JAR, jar, COPY_ATTRIBUTES);
        cache = AotCache.of(jar);
        AotCache.install(Files.copy(Processes.CACHE, root.resolve("made")), cache);
    }

    /** The output includes the errors. */
    private Run run(String javaFlags, String... arguments) throws IOException {
        Path logs = processes.directory();
        // Java reads this variable after the flags of the launcher, also in the process that chooses the heap.
        String flags = javaFlags + " -XX:TieredStopAtLevel=1 -Xlog:class+load:file=" + logs + "/%p";
        List<String> command = new ArrayList<>(
                List.of("env", "JAVA_HOME=" + System.getProperty("java.home"), "_JAVA_OPTIONS=" + flags));
        command.add(root.resolve("bin/ringleader").toString());
        command.addAll(List.of(arguments));
        String output = processes.run(command).with(0).replace("Picked up _JAVA_OPTIONS: " + flags + "\n", "");
        int cached = 0;
        try (Stream<Path> files = Files.list(logs)) {
            for (Path log : files.toList()) {
                cached += Files.readString(log).contains(" picocli.CommandLine source: shared objects file") ? 1 : 0;
            }
        }
        return new Run(output, cached);
    }

    private void installOtherRelease(Instant built) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            Path main = files.getPath("io/ringleader/cli/Main.class");
            Files.writeString(
                    main, Files.readString(main, ISO_8859_1).replace(THIS_RELEASE, OTHER_RELEASE), ISO_8859_1);
        }
        Files.setLastModifiedTime(jar, FileTime.from(built));
    }

    @Test
    void afterAnUpgradeOrADowngradeTheInstalledCodeRuns() throws IOException {
        for (Instant built : List.of(Instant.now().plusSeconds(60), Instant.EPOCH)) {
            installOtherRelease(built);
            assertThat(run("", "--help").output).contains(OTHER_RELEASE);

            Files.copy(Processes.JAR, jar, COPY_ATTRIBUTES, REPLACE_EXISTING);
            Run back = run("", "--help");
            assertThat(back.output).contains(THIS_RELEASE);
            assertThat(back.cachedProcesses).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "proxy", "local"})
    void aCommandUsesTheCacheOnAMachineWith64GiB(String command) throws IOException {
        assertThat(run("-XX:MaxRAM=64g", command, "--help").cachedProcesses).isPositive();
    }

    @Test
    void aSmallNodeAndTheChoiceOfItsHeapUseTheCacheOnAMachineWith64GiB() throws IOException {
        Run run = run("-XX:MaxRAM=64g", "serve", "-m", "64", "--data", root + "/data", "--print-config");

        assertThat(run.cachedProcesses).isEqualTo(2);
    }

    private static void requireOnlyTheVersion(Run run) {
        assertThat(run.output).matches("ringleader \\d.*\n");
        assertThat(run.cachedProcesses).isZero();
    }

    @Test
    void aDamagedCachePrintsNothing() throws IOException {
        byte[] bytes = Files.readAllBytes(cache);
        Files.delete(cache); // Java makes it read-only
        Files.write(cache, Arrays.copyOf(bytes, bytes.length / 2));
        requireOnlyTheVersion(run("", "--version"));

        Arrays.fill(bytes, bytes.length - (1 << 20), bytes.length, (byte) 0); // the objects of the heap
        Files.write(cache, bytes);
        requireOnlyTheVersion(run("", "--version"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx40g", "-Xshare:off", "-Xms8m", "-Xmx16m"})
    void aCacheThatDoesNotFitTheFlagsPrintsNothing(String flag) throws IOException {
        requireOnlyTheVersion(run(flag, "version"));
    }
}
