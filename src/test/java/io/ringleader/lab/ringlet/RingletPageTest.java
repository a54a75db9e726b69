package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the figures in docs/ringlet.md. PagesTest checks its links and excerpts. */
class RingletPageTest {
    @Test
    void thePackagesOfTheProductHaveAboutTheirStatedSizes() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("docs/ringlet.md")).stream()
                .filter(line -> line.matches("\\|.*` \\| [\\d,]+ \\|"))
                .toList();

        assertThat(rows).hasSizeBetween(1, 10);
        for (String row : rows) {
            String[] cells = row.split("\\|");
            long actual = 0;
            for (String name : cells[3].replaceAll("[` ]", "").split(",")) {
                actual += lines(Path.of("src/main/java/io/ringleader", name.replace('.', '/')));
            }
            long stated = Long.parseLong(cells[4].replaceAll("\\D", ""));
            assertThat(stated).as("the lines of%s", cells[3]).isCloseTo(actual, withinPercentage(20));
        }
    }

    @Test
    void node4HasSevenReplicasAndNode3HasTwo() {
        Ring ring = new Ring(LocalPartitions.NODES);
        List<Long> holders = IntStream.range(0, Ring.PARTITIONS)
                .boxed()
                .flatMap(partition -> ring.nodesOf(partition).stream())
                .map(Node::id)
                .toList();

        assertThat(holders).filteredOn(id -> id == 4).hasSize(7);
        assertThat(holders).filteredOn(id -> id == 3).hasSize(2);
    }

    private static long lines(Path folder) throws IOException {
        long lines = 0;
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                lines += Files.readAllLines(file).size();
            }
        }
        return lines;
    }
}
