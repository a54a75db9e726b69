package io.ringleader.cli.backup;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.loop.Reason;
import io.ringleader.storage.FileDisk;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader backup}: writes all items of a running or stopped cluster into one file. */
@Command(
        name = "backup",
        description = {
            "Writes all items of a running cluster into a file, while it serves.",
            "The backup has all writes that were acknowledged before the command began. It has each partition as of one"
                    + " moment, and either all writes of a transaction or none."
        },
        mixinStandardHelpOptions = true)
public final class BackupCommand extends Subcommand {
    @Option(names = "--config", paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            arity = "1..*",
            description = {
                "Instead of --config: data directories of stopped nodes. Give all that you have.",
                "If a partition has no undamaged copy in them, the backup lacks this partition, and the exit code is 1."
            })
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "Path of the backup. There must be no such file yet.")
    private Path target;

    /** Writes a backup into the stream and returns the number of its items. */
    private interface Maker {
        long make(FileOutputStream out) throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        if ((file == null) == directories.isEmpty()) {
            throw wrongArguments("Give either --config or --data.");
        }
        requireNoBackup();
        Path directory = target.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new CommandFailedException(
                    "there is no directory " + directory + " for the backup. Create it first.");
        }
        if (file == null) {
            StoppedCluster cluster = new StoppedCluster(directories);
            make(out -> cluster.backUp(new BufferedOutputStream(out, 1 << 20), err()));
            return cluster.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
        ClusterConfig config = ConfigFile.load(file);
        make(out -> new RunningCluster(config).backUp(out, err()));
        return ExitCode.OK;
    }

    private void requireNoBackup() {
        if (Files.exists(target)) {
            throw new CommandFailedException(
                    target + " exists already. A backup does not replace files: choose another --out.");
        }
    }

    /**
     * Makes the backup in a temporary file. When the backup is complete and on disk, renames the file to
     * {@link #target}. So an incomplete backup never has this name. The lock keeps two commands from writing into the
     * same temporary file.
     */
    private void make(Maker maker) throws InterruptedException {
        Path unfinished = target.resolveSibling(target.getFileName() + ".unfinished");
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile(), true)) {
            if (out.getChannel().tryLock() == null) {
                throw new CommandFailedException(
                        "another command is writing " + unfinished + ". Wait for it, or choose another --out.");
            }
            requireNoBackup(); // another command may have finished its backup in the meantime
            write(maker, out, unfinished);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void write(Maker maker, FileOutputStream out, Path unfinished) throws InterruptedException {
        try {
            out.getChannel().truncate(0); // remove what a killed command may have left
            long items = maker.make(out);
            out.getFD().sync();
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
            syncName(unfinished);
            out().printf(Locale.ROOT, "%s has %,d items, %,d bytes.%n", target, items, Files.size(target));
        } catch (IOException e) {
            throw failed(e);
        } finally {
            unfinished.toFile().delete();
        }
    }

    /**
     * Syncs the directory, so that the backup keeps its name after a power cut. Some network file systems cannot sync a
     * directory. Then this method only prints a warning, because the backup is complete anyway.
     */
    private void syncName(Path unfinished) {
        try {
            new FileDisk(target.toAbsolutePath().getParent()).syncDirectory("");
        } catch (IOException e) {
            err().println("WARNING: after a power cut, the backup may be called " + unfinished
                    + ", because its directory cannot be synced: " + Reason.of(e) + ".");
        }
    }

    private static CommandFailedException failed(IOException e) {
        String reason = Reason.of(e);
        return new CommandFailedException("no backup was made: " + reason + (reason.endsWith(".") ? "" : "."));
    }
}
