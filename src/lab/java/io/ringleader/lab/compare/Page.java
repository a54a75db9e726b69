package io.ringleader.lab.compare;

import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Table.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The page {@code benchmarks.md}.
 *
 * @param command writes the page again
 * @param commands the command of each load, by its name
 */
record Page(
        String command,
        Figures figures,
        List<Candidate> candidates,
        Map<String, String> commands,
        List<String> problems,
        int rounds) {
    String render() {
        StringBuilder page = new StringBuilder("# Benchmarks\n\n| system | version | an acknowledged write is |\n");
        page.append("| --- | --- | --- |\n");
        for (Candidate system : candidates) {
            String version = String.valueOf(system.version()).replaceAll(" sha=.*", "");
            page.append("| %s | %s | %s |\n".formatted(system.name, version, system.promise()));
        }
        page.append("\n## All figures\n\nThe median of all rounds, with the lowest and the highest in brackets.\n\n");
        page.append(comparesBuilds() ? table() + "\n" : details());
        page.append(method()).append(systems()).append(loads());
        if (!problems.isEmpty()) {
            page.append("\n## What went wrong\n\n");
            problems.forEach(problem -> page.append("- ").append(problem).append("\n"));
        }
        return page.toString();
    }

    /** Rows share a table if the same systems have figures in them, so that no cell is empty. */
    private String details() {
        Map<List<String>, List<Row>> tables = new LinkedHashMap<>();
        for (Row row : figures.rows()) {
            List<String> systems = candidates.stream()
                    .map(candidate -> candidate.name)
                    .filter(system -> figures.has(row, system))
                    .toList();
            tables.computeIfAbsent(systems, _ -> new ArrayList<>()).add(row);
        }
        StringBuilder details = new StringBuilder();
        tables.forEach((systems, rows) -> {
            List<Column> columns = new ArrayList<>();
            columns.add(new Column("load", false, row -> row.title() + " (" + row.unit() + ")"));
            systems.forEach(system -> columns.add(new Column(system, true, row -> figures.cell(row, system))));
            details.append(Table.render(rows, columns)).append("\n");
        });
        return details.toString();
    }

    private String method() {
        return """
                ## Method

                `%s` writes this page. The machine:

                %s
                The systems get each load in turn. Systems in Java warm up until their compilers take less than %d %% of their time.
                There are 100,000 keys of 20 bytes, chosen evenly, and values of 100 bytes, which are checked when they are
                read. Large values have 100 MB together. docs/performance.md describes the loads of the "app" rows.
                A cluster has spread leaders unless its name says otherwise; "all
                threads" means eight socket loops. Connections are spread over all nodes; with Redis, all lead to the primary. At a fixed rate, latency
                counts from when a request was due. etcd is asked by gRPC, with a stream for each request of a pipeline. It
                also keeps old versions, leases and watches.

                """.formatted(command, machine(), Turns.QUIET_PERCENT);
    }

    /** How the systems were started. Of several processes, the last is shown, because replicas have more options. */
    private String systems() {
        return candidates.stream()
                .map(Candidate::commands)
                .filter(started -> !started.isEmpty())
                .map(started -> started.getLast().replaceAll("--node \\d+$", "--node N"))
                .distinct()
                .map(started -> "    " + started + "\n")
                .collect(Collectors.joining("", "The last process of each system:\n\n", "\n"));
    }

    /** The command of the first load, and for each other load the options that differ. */
    private String loads() {
        StringBuilder loads = new StringBuilder();
        List<String> first = null;
        for (Map.Entry<String, String> load : commands.entrySet()) {
            List<String> options = List.of(load.getValue().split(" (?=--)"));
            if (first == null) {
                first = options;
                loads.append("The load \"%s\":\n\n    %s\n\n".formatted(load.getKey(), load.getValue()))
                        .append("The other loads change these options (rates are those of the first system):\n\n");
            } else {
                List<String> changed = new ArrayList<>(options);
                changed.removeAll(first);
                loads.append("- %s: `%s`\n".formatted(load.getKey(), String.join(" ", changed)));
            }
        }
        return loads.toString();
    }

    private boolean comparesBuilds() {
        return candidates.stream().map(Candidate::shape).distinct().count() < candidates.size();
    }

    /** All figures. After the builds of a cluster, a column for each old build compares the new build with it. */
    String table() {
        List<Column> columns = new ArrayList<>();
        columns.add(new Column("load", false, Row::title));
        columns.add(new Column("unit", false, Row::unit));
        for (int i = 0; i < candidates.size(); i++) {
            String name = candidates.get(i).name;
            columns.add(new Column(name, true, row -> figures.cell(row, name)));
            String shape = candidates.get(i).shape();
            List<Candidate> builds = candidates.stream()
                    .filter(each -> each.shape().equals(shape))
                    .toList();
            int olds = builds.size() - 1;
            for (Candidate old : builds.subList(0, builds.get(olds).name.equals(name) ? olds : 0)) {
                String head = "times better" + (olds == 1 ? "" : old.name.replace(shape + ",", " than"));
                columns.add(new Column(head, true, row -> figures.better(row, name, old.name)));
            }
        }
        return Table.render(figures.rows(), columns) + (comparesBuilds() ? "\n" + howToCompare(rounds) + "\n" : "");
    }

    /** How many times better each cluster is than each other product; empty if no other product was measured. */
    String ratios() {
        StringBuilder tables = new StringBuilder();
        List<Candidate> others = candidates.stream()
                .filter(each -> !(each instanceof Ringleader || each instanceof ScaledCluster))
                .toList();
        for (Candidate system : candidates) {
            if (system instanceof Ringleader && !others.isEmpty()) {
                List<Column> columns =
                        new ArrayList<>(List.of(new Column(system.name + ": times better than", false, Row::title)));
                others.forEach(other ->
                        columns.add(new Column(other.name, true, row -> figures.better(row, system.name, other.name))));
                tables.append("\n")
                        .append(Table.render(
                                figures.rows().stream()
                                        .filter(row -> figures.has(row, system.name))
                                        .toList(),
                                columns));
            }
        }
        return tables.toString();
    }

    private static String howToCompare(int rounds) {
        return "\"Times better\" compares the new build with the old build in the same round: new ÷ old for rates, and old ÷"
                + " new for all other figures.\nBelow 1, the new build is worse. "
                + (rounds == 1
                        ? "One round does not show how much of this is noise."
                        : "If the brackets contain 1, the difference may be noise. After " + rounds
                                + " rounds, one row in " + (1L << (rounds - 1))
                                + " has\nbrackets without 1 even if both builds are equally fast.");
    }

    /** The processors, the memory, the kernel and the version of Java. */
    private static String machine() {
        String cpu = line("/proc/cpuinfo", "model name").replaceAll(".*:\\s*", "");
        String memory = line("/proc/meminfo", "MemTotal").replaceAll("\\D+", "");
        return "- " + Runtime.getRuntime().availableProcessors() + " processors: " + cpu + "\n- "
                + (memory.isEmpty() ? "?" : Math.round(Long.parseLong(memory) / 1048576.0)) + " GiB of memory\n- "
                + System.getProperty("os.name") + " " + System.getProperty("os.version") + ", Java "
                + Runtime.version() + "\n";
    }

    private static String line(String file, String start) {
        try {
            return Files.readAllLines(Path.of(file)).stream()
                    .filter(line -> line.startsWith(start))
                    .findFirst()
                    .orElse("");
        } catch (IOException _) {
            return "";
        }
    }
}
