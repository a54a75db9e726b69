package io.ringleader.cli;

import io.ringleader.cli.common.Subcommand;
import io.ringleader.cli.common.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/** {@code ringleader version}. */
@Command(name = "version", description = "Prints the version.", mixinStandardHelpOptions = true)
final class VersionCommand extends Subcommand {
    @Override
    public Integer call() {
        out().println(Version.text());
        return ExitCode.OK;
    }
}
