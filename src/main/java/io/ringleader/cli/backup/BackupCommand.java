package io.ringleader.cli.backup;

import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.client.ClusterOption;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Spool;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import io.ringleader.loop.Reason;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.disk.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringleader backup}: writes all items of a running or stopped cluster into one file. */
@Command(
        name = "backup",
        description = {
            "Writes all items of a running cluster into a file, while it serves.",
            "The backup is one moment of the whole cluster. It has all writes that were acknowledged before the command began."
        },
        mixinStandardHelpOptions = true)
public final class BackupCommand extends Subcommand {
    // The bits of a file's mode that say its type, and the type of a pipe, see inode(7).
    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;

    @Mixin
    private ClusterOption running;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            arity = "1..*",
            description = {
                "Instead of --config: data directories of stopped nodes. Give all that you have.",
                "DIR/trash stands for the replicas that the node has removed or replaced.",
                "If a partition has no undamaged copy in them, the backup lacks this partition, and the exit code is 1."
            })
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--before-flush",
            paramLabel = "N",
            arity = "0..1",
            fallbackValue = "1",
            description = {
                "With --data: the items as they were before the last flush_all, or before the Nth last.",
                "If no log or trash has that state of a partition any more, the backup lacks this partition, and the"
                        + " exit code is 1."
            })
    private Integer beforeFlush;

    @Option(
            names = "--up-to-damage",
            description =
                    "With --data: read a damaged log up to its first damage, instead of refusing it. Later writes may be missing.")
    private boolean upToDamage;

    @Option(names = "--durable-only", description = "Leave out the items that may be evicted. Not with --data.")
    private boolean isDurableOnly;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "A new file, which only you can read, or a pipe. - is standard output.")
    private Path target;

    /** Writes a backup into the file and returns the number of its items. */
    private interface Maker {
        long make(FileChannel file) throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        if (running.isGiven() != directories.isEmpty()) {
            throw wrongArguments("Give either --config, --node or --data.");
        }
        if (beforeFlush != null && (running.isGiven() || beforeFlush < 1)) {
            throw wrongArguments("--before-flush needs --data, and its number must be at least 1.");
        }
        if (upToDamage && running.isGiven()) {
            throw wrongArguments("--up-to-damage needs --data.");
        }
        if (!running.isGiven() && isDurableOnly) {
            throw wrongArguments(
                    "--durable-only needs a running cluster, because only its nodes know the cache prefixes.");
        }
        if (!running.isGiven()) {
            StoppedCluster cluster = new StoppedCluster(directories, beforeFlush == null ? 0 : beforeFlush, this::open);
            deliver(out -> cluster.backUp(new BufferedOutputStream(Channels.newOutputStream(out), 1 << 20), err()));
            return cluster.missing().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
        RunningCluster cluster = new RunningCluster(running.members());
        deliver(out -> isDurableOnly ? cluster.backUpDurable(out, err()) : cluster.backUp(out, err()));
        return cluster.isComplete() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private StoppedNode open(Path directory) throws IOException {
        try {
            return StoppedCluster.openNode(directory, upToDamage);
        } catch (DamagedFileException e) {
            throw new CommandFailedException(
                    failure(e) + (upToDamage ? "" : " To save what precedes the damage in a log, add --up-to-damage."));
        }
    }

    private void deliver(Maker maker) throws InterruptedException {
        try {
            if (List.of("-", "/dev/stdout").contains(target.toString())) {
                if (System.console() != null) {
                    throw wrongArguments("A backup is no text for a terminal. Send it to a file or a pipe.");
                }
                System.setOut(System.err); // otherwise a line of the log would damage the backup
                send(maker, new FileOutputStream(FileDescriptor.out));
            } else if (Files.exists(target) && isPipe(target)) {
                try (OutputStream pipe = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
                    send(maker, pipe);
                }
            } else {
                save(maker);
            }
        } catch (IOException e) {
            throw new CommandFailedException(failure(e));
        }
    }

    private static boolean isPipe(Path path) throws IOException {
        return ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) == S_IFIFO;
    }

    /** Sends the backup only when it is complete, so a slow reader does not make the nodes keep old items. */
    private void send(Maker maker, OutputStream pipe) throws InterruptedException {
        try (FileChannel spool = Spool.open()) {
            long items = maker.make(spool);
            try {
                Spool.read(spool).transferTo(pipe);
            } catch (IOException e) {
                throw new CommandFailedException(failure(e));
            }
            err().printf(Locale.ROOT, "The backup has %,d items, %,d bytes.%n", items, spool.size());
        } catch (IOException e) {
            throw new CommandFailedException(failure(e) + " " + Spool.advice());
        }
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
    private void save(Maker maker) throws IOException, InterruptedException {
        requireNoBackup();
        Path directory = target.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new CommandFailedException(
                    "there is no directory " + directory + " for the backup. Create it first.");
        }
        Path unfinished = target.resolveSibling(target.getFileName() + ".unfinished");
        boolean isLeftOver = Files.exists(unfinished);
        try (FileChannel out = FileChannel.open(
                unfinished, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.FILE)) {
            if (out.tryLock() == null) {
                throw new CommandFailedException(
                        "another command is writing " + unfinished + ". Wait for it, or choose another --out.");
            }
            try {
                requireNoBackup(); // another command may have finished its backup in the meantime
                if (isLeftOver) { // a command was killed
                    out.truncate(0);
                    Files.setPosixFilePermissions(unfinished, PrivateFiles.FILE.value());
                }
                long items = maker.make(out);
                out.force(true);
                requireNoBackup();
                Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
                syncName(unfinished);
                out().printf(Locale.ROOT, "%s has %,d items, %,d bytes.%n", target, items, Files.size(target));
            } finally {
                unfinished.toFile().delete();
            }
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
            err().println("WARNING: after a power cut, the backup may be called " + unfinished + ", because "
                    + Reason.of(e));
        }
    }

    private static String failure(IOException e) {
        String reason = Reason.of(e);
        return "no backup was made: " + reason + (reason.endsWith(".") ? "" : ".");
    }
}
