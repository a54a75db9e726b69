package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.ScriptCommands;
import io.ringleader.lab.script.ScriptWords.ScriptError;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the drawn logs after each line of each lesson, level and incident, and checks which entries are filled. */
@Tag("long")
class PlayLogsIT extends PlayReader {
    /** Draws each line of a script, and returns all cells of the logs after each line. */
    private static final String DRAW = """
            (variant, lines) => {
              app.session = new Session(engine, variant);
              return JSON.stringify(lines.map(line => {
                app.session.run(line);
                app.drawLogs(app.session.state);
                const cells = [];
                let node;
                for (const part of document.querySelectorAll('#logs :is(.of-row, .entry)')) {
                  if (part.matches('.of-row')) {
                    node = app.session.state.nodes.find(each => 'node ' + each.id === part.textContent);
                  } else {
                    cells.push([node.id, Number(part.dataset.index), Number(part.querySelector('.of-term').textContent) || 0,
                      part.matches('.committed'), node.up ? node.commit : 0, Boolean(app.session.answer.broken)]);
                  }
                }
                return cells;
              }));
            }""";

    private record Run(String name, String variant, List<String> lines) {}

    /**
     * @param term 0 for an entry in the snapshot of the node
     * @param commitIndex of the node; 0 while the node is down
     */
    private record Cell(int node, long index, long term, boolean isFilled, long commitIndex, boolean isAfterDamage) {
        static Cell of(Object drawn) {
            List<?> parts = (List<?>) drawn;
            return new Cell(
                    ((Double) parts.get(0)).intValue(),
                    ((Double) parts.get(1)).longValue(),
                    ((Double) parts.get(2)).longValue(),
                    (Boolean) parts.get(3),
                    ((Double) parts.get(4)).longValue(),
                    (Boolean) parts.get(5));
        }
    }

    /** A running node shows only what it knows. A node that is down shows all of its committed entries. */
    @Test
    void withTheRealRaftAnEntryIsFilledAsTheSpecificationSays() throws Exception {
        open("#lesson/election/");
        int lostEntries = 0;
        for (Run run : runs()) {
            AtomicReference<RaftCluster> cluster = new AtomicReference<>();
            ScriptCommands commands = new ScriptCommands(cluster::set);
            List<List<Cell>> drawn = draw("", run.lines());
            for (int i = 0; i < drawn.size(); i++) {
                runIfPossible(commands, run.lines().get(i));
                for (Cell cell : drawn.get(i)) {
                    RaftNode node = cluster.get().node(cell.node());
                    boolean isCommitted = cell.term() == 0
                            ? cell.index() <= node.base().index()
                            : cluster.get().validator.isCommitted(new SnapshotPoint(cell.index(), cell.term()));
                    boolean isKnown =
                            !node.isUp() || cell.index() <= node.raft().commitIndex();
                    assertThat(cell.isFilled())
                            .as("%s, line %d: %s", run.name(), i + 1, cell)
                            .isEqualTo(isCommitted && isKnown);
                    lostEntries += !node.isUp() && !isCommitted ? 1 : 0;
                }
            }
        }
        assertThat(lostEntries).as("uncommitted entries of nodes that are down").isPositive();
    }

    /** The specification stops at the first mistake of a variant, so this test follows the commit indexes itself. */
    @Test
    void withAVariantOnlyTheFirstCommittedEntryOfAnIndexIsFilled() throws Exception {
        open("#lesson/election/");
        for (Run run : runs().stream().filter(each -> !each.variant().isEmpty()).toList()) {
            Map<Long, Long> filledTerms = new HashMap<>();
            for (List<Cell> cells : draw(run.variant(), run.lines())) {
                cells.stream()
                        .filter(cell -> cell.isFilled() && cell.index() <= cell.commitIndex())
                        .forEach(cell -> filledTerms.putIfAbsent(cell.index(), cell.term()));
                assertThat(cells)
                        .as(run.name())
                        .allMatch(cell -> !cell.isFilled() || cell.term() == filledTerms.getOrDefault(cell.index(), 0L))
                        .allMatch(cell -> cell.isFilled() || cell.index() > cell.commitIndex() || cell.isAfterDamage());
            }
        }
    }

    private static List<List<Cell>> draw(String variant, List<String> lines) throws InterruptedException {
        String json = (String) browser.evaluate(
                "(%s)('%s', %s.split(';'))".formatted(DRAW, variant, JsonReader.quoted(String.join(";", lines))));
        return ((List<?>) JsonReader.parse(json))
                .stream()
                        .map(cells -> ((List<?>) cells).stream().map(Cell::of).toList())
                        .toList();
    }

    private static void runIfPossible(ScriptCommands commands, String line) {
        try {
            commands.run(List.of(line));
        } catch (ScriptError e) {
            // The page also leaves out such a line of an incident.
        }
    }

    private static List<Run> runs() throws IOException {
        List<Run> runs = new ArrayList<>();
        for (String name : Script.names()) {
            Script lesson = Script.parse(Files.readString(Script.file(name)));
            runs.add(new Run(
                    name,
                    "",
                    lesson.blocks().stream()
                            .flatMap(block -> block.commands().stream())
                            .toList()));
        }
        for (Level level : Level.all()) {
            runs.add(new Run(level.name(), level.name(), both(level.begin(), level.solution())));
        }
        for (Incident incident : Incident.all()) {
            runs.add(new Run(incident.name(), "", both(incident.realBegin(), incident.then())));
            for (Incident.Choice choice : incident.choices()) {
                runs.add(new Run(
                        choice.text(),
                        incident.variant(),
                        both(both(incident.begin(), choice.commands()), incident.then())));
            }
        }
        return runs;
    }

    private static List<String> both(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
