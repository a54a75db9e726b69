package io.ringleader.cli.backup;

import io.ringleader.backup.BackupReader;
import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Input;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/** {@code ringleader verify}: reads a whole backup to check that it is complete and undamaged. */
@Command(
        name = "verify",
        description = "Reads a backup from its beginning to its end, and says whether it is whole and undamaged.",
        mixinStandardHelpOptions = true)
public final class VerifyCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "The backup, perhaps compressed with gzip. - is standard input.")
    private Path file;

    @Override
    public Integer call() {
        Input input = new Input(file);
        requireExisting(input);
        Summary found;
        try (InputStream in = input.open()) {
            found = BackupReader.read(in, item -> {});
        } catch (IOException e) {
            throw new CommandFailedException(input + ": " + Reason.of(e));
        }
        out().printf(
                        Locale.ROOT,
                        "%s is whole: cluster %s at %s, %,d items of %d partitions, %,d bytes of values.%n",
                        input,
                        found.cluster(),
                        Instant.ofEpochMilli(found.wallMillis()),
                        found.items(),
                        found.partitions(),
                        found.valueBytes());
        return ExitCode.OK;
    }

    static void requireExisting(Input input) {
        if (!input.exists()) {
            throw new CommandFailedException("there is no file " + input + ".");
        }
    }
}
