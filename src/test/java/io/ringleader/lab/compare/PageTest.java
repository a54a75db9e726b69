package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PageTest {
    private static final Ringleader CLUSTER = new Ringleader(3);
    private static final Candidate OLD = CLUSTER.of("old", "old/ringleader");
    private static final Candidate NEW = CLUSTER.of("new", "bin/ringleader");
    private static final Figures.Row RATE = new Figures.Row("set", "per second", true);
    private static final Figures.Row TIME = new Figures.Row("set, p50", "us", false);

    private final Figures figures = new Figures();
    private final Map<String, String> commands = new LinkedHashMap<>();

    private Page page(int rounds, Candidate... candidates) {
        return new Page("make bench", figures, List.of(candidates), commands, List.of(), rounds);
    }

    @Test
    void theDetailsHaveNoEmptyCells() {
        figures.add(RATE, "memcached", 1, 2000);
        figures.add(RATE, "Redis", 1, 1000);
        figures.add(TIME, "Redis", 1, 500);
        assertThat(page(1, new Memcached(64), new Redis(false)).render()).contains("""
                        | load             | memcached | Redis |
                        | ---------------- | --------: | ----: |
                        | set (per second) |     2,000 | 1,000 |

                        | load          | Redis |
                        | ------------- | ----: |
                        | set, p50 (us) |   500 |
                        """);
    }

    @Test
    void aLoadShowsOnlyTheOptionsThatDifferFromTheFirstLoad() {
        commands.put("one", "bench --connections 1 --keys 5 --verify");
        commands.put("many", "bench --connections 50 --keys 5 --mixed-writes --verify");
        assertThat(page(1).render())
                .contains("    bench --connections 1 --keys 5 --verify\n")
                .contains("- many: `--connections 50 --mixed-writes`\n");
    }

    @Test
    void theSummaryShowsWhatEachMeasuredSystemPromises() {
        figures.add(Rows.matching("^set, 50 connections$").get(0), CLUSTER.name, 1, 12_345);
        assertThat(Summary.table(figures, List.of(CLUSTER, new Etcd()))).isEqualTo("""
                        |                              |  Ringleader R=3 |
                        | ---------------------------- | --------------: |
                        | an acknowledged write is     | on 2 of 3 disks |
                        | sets/s, 50 clients that wait |          12,300 |
                        """);
    }

    @Test
    void theReadmeGetsAFewMediansWithoutTheirRanges() {
        for (int round = 1; round <= 3; round++) {
            for (Figures.Row row : Zones.ROWS) {
                figures.add(row, "etcd", round, Zones.ROWS.indexOf(row) + round * round * 10);
            }
        }
        assertThat(Zones.medianTable(figures, List.of(new Etcd()))).isEqualTo("""
                        |                   | etcd |
                        | ----------------- | ---: |
                        | a set, median, ms | 40.0 |
                        | a get, median, ms | 42.0 |
                        | a get, p99, ms    | 43.0 |
                        | sets per second   | 46.0 |
                        """);
    }

    @Test
    void theHeadlineMeasuresEveryLineOfTheSummary() {
        Summary.ROWS.forEach(row -> figures.add(row, CLUSTER.name, 1, 7));
        assertThat(Summary.table(figures, List.of(CLUSTER)).lines().filter(line -> line.endsWith("7.00 |")))
                .hasSize(6);
    }

    @Test
    void aFasterBuildIsBetterInRatesAndInTimes() {
        figures.add(RATE, OLD.name, 1, 1000);
        figures.add(RATE, NEW.name, 1, 1250);
        figures.add(TIME, OLD.name, 1, 500);
        figures.add(TIME, NEW.name, 1, 400);
        assertThat(page(1, OLD, NEW).table()).startsWith("""
                        | load     | unit       | Ringleader R=3, old | Ringleader R=3, new | times better |
                        | -------- | ---------- | ------------------: | ------------------: | -----------: |
                        | set      | per second |               1,000 |               1,250 |         1.25 |
                        | set, p50 | us         |                 500 |                 400 |         1.25 |
                        """);
    }

    @Test
    void buildsAreComparedWithinEachRoundThatBothHaveFinished() {
        double[][] rounds = {{1000, 1100}, {2000, 2000}, {500, 600}};
        for (int round = 0; round < rounds.length; round++) {
            figures.add(RATE, OLD.name, round, rounds[round][0]);
            figures.add(RATE, NEW.name, round, rounds[round][1]);
        }
        figures.add(RATE, NEW.name, rounds.length, 9000);
        assertThat(figures.better(RATE, NEW.name, OLD.name)).isEqualTo("1.10 (1.00–1.20)");
    }

    @Test
    void aRatioIsWithinTheNoiseIfEachBuildWinsARound() {
        figures.add(RATE, OLD.name, 1, 1000);
        figures.add(RATE, NEW.name, 1, 900);
        figures.add(RATE, OLD.name, 2, 1000);
        figures.add(RATE, NEW.name, 2, 1300);
        assertThat(figures.better(RATE, NEW.name, OLD.name)).isEqualTo("within the noise: 1.10 (0.90–1.30)");
    }

    @Test
    void theNewBuildIsComparedWithEachOldBuild() {
        Candidate first = CLUSTER.of("old 1", "old1/ringleader");
        Candidate second = CLUSTER.of("old 2", "old2/ringleader");
        figures.add(RATE, first.name, 1, 500);
        figures.add(RATE, second.name, 1, 2000);
        figures.add(RATE, NEW.name, 1, 1000);
        assertThat(page(1, first, second, NEW).table().replaceAll(" +", " "))
                .contains(", new | times better than old 1 | times better than old 2 |\n")
                .contains("| 500 | 2,000 | 1,000 | 2.00 | 0.50 |\n");
    }

    @Test
    void bothLayoutsAreComparedWithTheOtherSystems() {
        List<Candidate> systems = List.of(CLUSTER, Ringleader.withOnePartition(3), new Etcd());
        figures.add(RATE, systems.get(0).name, 1, 2000);
        figures.add(RATE, systems.get(1).name, 1, 3000);
        figures.add(RATE, systems.get(2).name, 1, 1000);
        assertThat(Table.ofFirstBesideOthers(List.of(RATE), Figures.Row::title, figures, systems)
                        .replaceAll(" +", " "))
                .contains("| etcd | times better than etcd | 1 partition: times better than etcd |\n")
                .contains("| 2,000 | 3,000 | 1,000 | 2.00 | 3.00 |\n");
    }

    @Test
    void onlyBuildsOfTheSameClusterAreCompared() {
        figures.add(RATE, CLUSTER.name, 1, 1000);
        figures.add(RATE, "Ringleader R=1", 1, 2000);
        assertThat(page(1, CLUSTER, new Ringleader(1)).table()).doesNotContain("times better");
    }
}
