package io.ringleader.cli;

import io.ringleader.cli.common.Subcommand;
import io.ringleader.process.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IVersionProvider;

/** {@code ringleader version}. */
@Command(name = "version", description = "Prints the version.", mixinStandardHelpOptions = true)
final class VersionCommand extends Subcommand implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {Version.text()};
    }

    @Override
    public Integer call() {
        out().println(Version.text());
        return ExitCode.OK;
    }
}
