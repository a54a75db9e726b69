package io.ringleader.lab.movejudge;

import io.ringleader.lab.project.Group;
import io.ringleader.lab.project.OwnRaft;
import io.ringleader.lab.project.Solution;
import io.ringleader.lab.project.StudentCode;
import io.ringleader.lab.project.Watchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The runs of one stage with the compiled code of a student.
 *
 * @param raft the student's Raft. Without it, the groups are stand-ins
 * @param limit how much processor time one run may take
 */
public record Runs(MoveParts parts, MoveStage stage, Optional<Solution> raft, Duration limit) {
    /** @param mistake empty if the run has passed */
    public record Outcome(MoveStage stage, long seed, Optional<String> mistake, List<Group> groups) {
        public String verdict() {
            return stage.title()
                    + mistake.map(text -> " fails with seed " + seed + ".\n  " + text)
                            .orElse(" passes with seed " + seed + ".");
        }

        /** Writes a picture of each group of the student's Raft, and returns the files. */
        public List<Path> draw(Path directory) throws IOException {
            List<Path> files = new ArrayList<>();
            for (int group : Ledger.GROUPS) {
                Path file = directory.resolve("group-" + group + ".html");
                if (groups.get(group).draw("Group " + group + " on your Raft, seed " + seed, mistake, file)) {
                    files.add(file);
                }
            }
            return files;
        }
    }

    public Outcome run(long seed) throws InterruptedException {
        Run run = new Run(
                parts,
                seed,
                stage != MoveStage.APPLIER,
                (group, random) ->
                        raft.isPresent() ? new OwnRaft(raft.get(), group, seed, random) : new StandIn(random));
        return new Outcome(stage, seed, Watchdog.run(run::run, limit, run::fail), run.groups);
    }

    /** Returns the first run that fails, or otherwise the last run. Drops what the student's code prints. */
    public Outcome untilMistake(int seeds) throws InterruptedException {
        return StudentCode.silently(() -> {
            Outcome outcome = run(1);
            while (outcome.mistake().isEmpty() && outcome.seed() < seeds) {
                outcome = run(outcome.seed() + 1);
            }
            return outcome;
        });
    }

    /** Returns whether the seed gives the same report again. An endless loop is not tried again. */
    public boolean repeats(Outcome failed) throws InterruptedException {
        return failed.mistake().orElseThrow().startsWith(Watchdog.ENDLESS)
                || StudentCode.silently(() -> run(failed.seed())).mistake().equals(failed.mistake());
    }
}
