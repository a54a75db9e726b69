package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Java loads classes when it first needs them, so a running process depends on the file of its jar. */
@Tag("long")
class NewJarIT {
    private static final int EXIT_LOOP_FAILED = 3;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void aNodeExitsIfItsJarIsOverwritten() throws IOException {
        Path jar = copyOfJar();
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of());
        ProcessNode node = cluster.node(1).withJar(jar);
        node.start();
        cluster.awaitReady();

        overwriteAndUse(jar, node.connect());

        assertThat(node.awaitExit()).isEqualTo(EXIT_LOOP_FAILED);
        assertThat(node.log()).contains("loop failed", "NoClassDefFoundError");
    }

    @Test
    void aProxyExitsIfItsJarIsOverwritten() throws IOException {
        Path jar = copyOfJar();
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of());
        ProcessNode node = cluster.node(1).allowingProxies();
        node.start();
        ProcessProxy proxy =
                new ProcessProxy(processes, jar, List.of(new InetSocketAddress("127.0.0.1", node.clientPort)));
        proxy.awaitReady();

        overwriteAndUse(jar, proxy.connect());

        assertThat(Children.awaitExit(proxy.process)).isEqualTo(EXIT_LOOP_FAILED);
    }

    /** Builds the real pom.xml with one class. A second link to each old jar stands for a process that has opened the jar. */
    @Test
    void aBuildLeavesTheFilesOfOldJarsAlone() throws IOException {
        Path project = processes.directory();
        Files.copy(Path.of("pom.xml"), project.resolve("pom.xml"));
        Path raft = Files.createDirectories(project.resolve("src/main/java/io/ringleader/raft"));
        Files.writeString(raft.resolve("Empty.java"), "package io.ringleader.raft; class Empty {}");
        Path step = Path.of("src/lab/java/io/ringleader/lab/packaging/ModernClasses.java"); // the build runs it
        Files.copy(
                step, Files.createDirectories(project.resolve(step.getParent())).resolve(step.getFileName()));
        Files.writeString(project.resolve("src/main/commit"), "none");
        Path target = Files.createDirectory(project.resolve("target"));
        List<String> jars = List.of("ringleader.jar", "ringleader-raft.jar", "ringleader-embedded.jar");
        for (String jar : jars) {
            Path old =
                    Files.setLastModifiedTime(Files.writeString(project.resolve(jar), "old"), FileTime.fromMillis(0));
            Files.createLink(target.resolve(jar), old);
        }

        processes
                .run(List.of(
                        "src/lab/bin/mvn.sh",
                        "-q",
                        "-B",
                        "-f",
                        project + "/pom.xml",
                        "-Dmaven.test.skip=true",
                        "package"))
                .with(0);

        assertThat(jars).allSatisfy(jar -> {
            assertThat(project.resolve(jar)).hasSize("old".length());
            assertThat(Files.size(target.resolve(jar))).isGreaterThan("old".length());
        });
    }

    private Path copyOfJar() throws IOException {
        return Files.copy(Processes.JAR, processes.directory().resolve("ringleader.jar"));
    }

    /** Sends a command whose classes the process has not loaded yet. */
    private static void overwriteAndUse(Path jar, SocketClient client) throws IOException {
        Files.write(jar, new byte[0]);
        try (client) {
            client.command("ma counter N0 v");
        } catch (IOException e) {
            // The failed loop has closed the connection.
        }
    }
}
