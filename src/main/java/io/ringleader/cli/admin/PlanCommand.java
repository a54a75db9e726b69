package io.ringleader.cli.admin;

import io.ringleader.cli.client.RingClient;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/** {@code ringleader plan}: shows what {@code apply} would do. */
@Command(
        name = "plan",
        description = {
            "Shows what would move if the ring of FILE were in force, what each node would hold, and which settings would change.",
            "Changes nothing. Exit code: 0 if apply would accept the file, otherwise 1."
        },
        mixinStandardHelpOptions = true)
public final class PlanCommand extends Subcommand {
    @Parameters(
            paramLabel = "FILE",
            description = "The new configuration file. Another ring needs a higher version under [ring].")
    private Path file;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        ClusterConfig config = ConfigFile.load(file);
        config.warnings().forEach(warning -> err().println("warning: " + warning));
        RingChange change = RingChange.of(config.ringRecord(), new RingClient(config));
        change.print(out());
        SettingsChange settings = new SettingsChange(change.reports());
        settings.describe(config.settings()).forEach(out()::println);
        out().flush();
        settings.warnings(config.settings()).forEach(err()::println);
        change.warning().ifPresent(err()::println);
        change.problems().forEach(err()::println);
        return change.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
