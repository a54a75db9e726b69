package io.ringleader.cli.backup;

import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.cli.client.ClusterOption;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Input;
import io.ringleader.cli.common.Spool;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader restore}: stores the items of a backup in a running cluster. */
@Command(
        name = "restore",
        description = {
            "Stores all items of a backup in a running, empty cluster. It may have any number of nodes and partitions.",
            "The backup is verified first, and so is the memory of the nodes."
        },
        mixinStandardHelpOptions = true)
public final class RestoreCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "The backup, perhaps compressed with gzip. - is standard input.")
    private Path backup;

    @Mixin
    private ClusterOption cluster;

    @Option(
            names = "--old-is-gone",
            description =
                    "Allow the new cluster to have the name of the old one. No node of the old cluster may ever start again.")
    private boolean oldIsGone;

    @Option(
            names = "--keep-existing",
            description = "Allow the cluster to have items, and store only the items whose keys it lacks."
                    + " This may be the cluster of the backup, for example after a flush_all.")
    private boolean keepExisting;

    @Override
    public Integer call() throws ConfigException {
        Restoration restoration = new Restoration(cluster.members(), cluster.origin(), keepExisting, err());
        Input input = new Input(backup);
        VerifyCommand.requireExisting(input);
        try (InputStream first = input.open()) {
            if (input.isFile()) {
                try (InputStream second = input.open()) {
                    restore(restoration, restoration.verify(first), second);
                }
            } else {
                try (FileChannel spool = spool(first)) {
                    Summary summary = restoration.verify(Spool.read(spool));
                    restore(restoration, summary, Spool.read(spool));
                }
            }
        } catch (IOException e) {
            throw new CommandFailedException(input + ": " + Reason.of(e));
        }
        return ExitCode.OK;
    }

    private static FileChannel spool(InputStream pipe) throws IOException {
        FileChannel spool = null;
        try {
            spool = Spool.open();
            pipe.transferTo(Channels.newOutputStream(spool));
            return spool;
        } catch (IOException e) {
            if (spool != null) {
                spool.close();
            }
            throw new IOException(Reason.of(e) + ". " + Spool.advice(), e);
        }
    }

    private void restore(Restoration restoration, Summary summary, InputStream items) throws IOException {
        if (!oldIsGone && !keepExisting && restoration.mayMeet(summary.cluster())) {
            throw new CommandFailedException("the new cluster and the old one are both called " + summary.cluster()
                    + ", so their nodes could connect to each other. Give the new cluster another cluster.name."
                    + " Or add --old-is-gone, if no node of the old cluster will ever start again."
                    + " To bring items back into the cluster of the backup, add --keep-existing.");
        }
        Restoration.Counts counts = restoration.run(summary, items);
        out().printf(Locale.ROOT, "%,d items are restored; %,d had expired.%n", counts.stored(), counts.expired());
        if (keepExisting || counts.kept() > 0) {
            out().printf(Locale.ROOT, "%,d keys keep the item that the cluster had.%n", counts.kept());
        }
    }
}
