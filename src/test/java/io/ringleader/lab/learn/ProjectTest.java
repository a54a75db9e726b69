package io.ringleader.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder of the project, as a student and a teacher use it. */
@Tag("slow")
class ProjectTest {
    @TempDir
    static Path project;

    @BeforeAll
    static void makeTheProject(@TempDir Path classes) throws IOException {
        MakeProject.write(project, classes);
    }

    @Test
    void theEmptyClassesFailWithASentenceAndAPicture() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process judge = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-jar", "judge.jar", "1")
                .directory(project.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(judge.getInputStream().readAllBytes(), UTF_8))
                .contains("start no election", "run.html", "Repeat this run: java -jar judge.jar 1 1");
        assertThat(judge.waitFor()).isEqualTo(1);
        assertThat(project.resolve("run.html")).content(UTF_8).contains("start no election");
    }

    @Test
    void theJudgeContainsNoSolution() throws IOException {
        try (ZipFile jar = new ZipFile(project.resolve("judge.jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .contains("io/ringleader/lab/spec/Properties.class")
                    .noneMatch(name -> name.matches(".*(Election|Replicat|/Raft|\\.java).*"));
        }
    }

    @Test
    void aFolderFromBeforeStage4GetsPointsForTheStagesBeforeItsFirstMistake(@TempDir Path student, @TempDir Path work)
            throws IOException, InterruptedException {
        Path sources = Files.createDirectories(student.resolve("project/src"));
        String withoutSnapshots = Files.readString(project.resolve("src/Node.java"))
                .replaceFirst("(?s)@Override\\s+public AppendReply onSnapshot.*?}", "")
                .replaceAll(".*Snapshots.*", "");
        Files.writeString(sources.resolve("Node.java"), withoutSnapshots);
        for (String name : List.of("Election.java", "Replication.java")) {
            String right = Files.readString(Path.of("src/test/resources/project/figure2", name));
            Files.writeString(sources.resolve(name), right.replace("log.term(n) == server.currentTerm", "true"));
        }

        List<Grade.Result> stages =
                Grade.of(student, work, Duration.ofMinutes(1)).exercises();

        assertThat(stages).extracting(Grade.Result::points).containsExactly(15, 0, 0);
        assertThat(stages.get(1).problem().orElseThrow()).contains("fails with seed", "Figure 8");
    }

    @Test
    void aFolderWithTheDraftOfSnapshotsCanGetPointsForStage4(@TempDir Path work)
            throws IOException, InterruptedException {
        assertThat(Grade.of(project, work, Duration.ofMinutes(1)).exercises())
                .extracting(Grade.Result::possible)
                .containsExactly(15, 25, 20, 15);
    }

    @Test
    void aRaftWithTheClassNamesOfOtherProjectsIsGradedOnlyAsARaft(@TempDir Path student, @TempDir Path work)
            throws IOException, InterruptedException {
        Path sources = Files.createDirectories(student.resolve("src"));
        for (String name : List.of("Node", "Store", "Sessions", "Applier", "Shards")) {
            Files.writeString(sources.resolve(name + ".java"), "class " + name + " {}");
        }

        assertThat(Grade.of(student, work, Duration.ofMinutes(1)).exercises())
                .extracting(Grade.Result::name)
                .containsExactly("project-1", "project-2", "project-3");
    }
}
