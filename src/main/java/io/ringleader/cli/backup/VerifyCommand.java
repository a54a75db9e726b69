package io.ringleader.cli.backup;

import io.ringleader.backup.BackupReader;
import io.ringleader.backup.BackupReader.ItemTaker;
import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.loop.Reason;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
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
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file;

    @Override
    public Integer call() {
        Summary found = read(file, item -> {});
        out().printf(
                        Locale.ROOT,
                        "%s is whole: cluster %s at %s, %,d items of %d partitions, %,d bytes of values.%n",
                        file,
                        found.cluster(),
                        Instant.ofEpochMilli(found.wallMillis()),
                        found.items(),
                        found.partitions(),
                        found.valueBytes());
        return ExitCode.OK;
    }

    /**
     * Reads a whole backup, and passes each item to the taker.
     *
     * @throws CommandFailedException if the file cannot be read, or is not a complete backup
     */
    static Summary read(Path file, ItemTaker taker) {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw new CommandFailedException("there is no file " + file + ".");
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 20)) {
            return BackupReader.read(in, taker);
        } catch (IOException e) {
            throw new CommandFailedException(file + ": " + Reason.of(e));
        }
    }
}
