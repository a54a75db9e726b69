package io.ringleader.cli.recover;

import io.ringleader.cli.client.Outside;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Manual;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader recover}: lets partitions continue from their best replica after they have lost their majority. */
@Command(
        name = "recover",
        description = {
            "Lets the cluster continue in place after a majority has lost its data or was reverted to snapshots.",
            "First start every node that you can. The command shows from which replica each partition would continue,"
                    + " and what may be lost, and asks."
        },
        mixinStandardHelpOptions = true)
public final class RecoverCommand extends Subcommand {
    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(names = "--yes", description = "Do not ask. Nodes that act as copies become a cluster of their own.")
    private boolean isConfirmed;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        Recovery recovery = new Recovery(ConfigFile.load(file), Outside.REAL);
        RecoveryPlan plan = recovery.plan();
        if (plan.separates() && !isConfirmed && System.console() != null) {
            plan = askWhetherCopies(plan);
        }
        plan.text().lines().forEach(out()::println);
        if (!isConfirmed) {
            requireYes("Continue from these replicas?", "nothing has changed");
            recovery.requireUnchanged(plan);
        }
        recovery.carryOut(plan);
        List<Integer> leaderless = recovery.awaitLeaders(plan);
        if (!leaderless.isEmpty()) {
            throw new CommandFailedException("the recovery is on disk, but partitions " + leaderless
                    + " have no leader yet. See \"ringleader status\".");
        }
        out().println(
                        "The cluster serves again. Until \"ringleader status\" says that all replicas are in step, some data has"
                                + " only one copy.");
        if (!plan.absentNodes().isEmpty()) {
            String directory = plan.needsEmptyDirectories() ? "an empty directory" : "any directory";
            out().println("Start nodes " + plan.absentNodes() + ", with " + directory
                    + ", or remove them from the ring."
                    + (plan.needsEmptyDirectories()
                            ? " Move their old directories away, and see " + Manual.REVERTED_NODES + "."
                            : ""));
        }
        return ExitCode.OK;
    }

    /** The question has no default, because each wrong answer can lose data. */
    private RecoveryPlan askWhetherCopies(RecoveryPlan plan) {
        plan.question().lines().forEach(out()::println);
        while (true) {
            String answer = ask("Survivor or copy? [survivor/copy]", "nothing has changed");
            if (answer.matches("(?i)s|survivors?")) {
                return plan.forSurvivors();
            } else if (answer.matches("(?i)c|copy|copies")) {
                return plan;
            }
            err().println("Type \"survivor\" or \"copy\", or end the command with Ctrl-C.");
        }
    }
}
