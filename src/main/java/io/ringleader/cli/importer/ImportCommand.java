package io.ringleader.cli.importer;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Outside;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Input;
import io.ringleader.cli.common.ProgressBar;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import io.ringleader.loop.Reason;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader import}: copies the items of a memcached into a running cluster. */
@Command(
        name = "import",
        description = {
            "Copies all items of a running memcached into a running cluster, with their flags and times to live.",
            "Both may be in use. The cluster keeps the items that it has already, so you can repeat the command. Then it"
                    + " also says how many of these items differ.",
            "The last line counts the items that were not copied, by reason.",
            "Exit code: 0 if the cluster now has an item for each key of memcached, otherwise 1."
        },
        mixinStandardHelpOptions = true)
public final class ImportCommand extends Subcommand {

    private static final int WORKERS = 8;
    private static final int PAUSE_MILLIS = 500;

    @Parameters(
            paramLabel = "HOST:PORT|FILE",
            description = "The memcached, or a file that \"memcached-tool HOST:PORT dump\" has written, perhaps"
                    + " compressed with gzip. - is standard input.")
    private String from;

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(names = "--overwrite", description = "Replace the items that the cluster has already.")
    private boolean overwrite;

    @Option(
            names = "--no-expiry",
            paramLabel = "TIME",
            description = "The Unix time that stands for \"no expiry\" in a FILE from a memcached before 1.4.26."
                    + " The command tells you when it needs this option.")
    private Long noExpiry;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        ClusterConfig config = ConfigFile.load(file);
        Members members = Members.of(config, Outside.REAL);
        Optional<String> login = members.login();
        List<NodeTarget> nodes = NodeTarget.serving(members.given(), members.askGiven());
        if (nodes.isEmpty()) {
            throw new CommandFailedException("no node of " + file + " serves. Start the cluster first.");
        }
        Optional<NodeTarget> address = address();
        ImportTally tally = new ImportTally();
        ProgressBar progress = new ProgressBar("import");
        try (ImportBatches batches = new ImportBatches(config.buildRing())) {
            Optional<Memcached> memcached =
                    address.isPresent() ? Optional.of(Memcached.at(address.get())) : Optional.empty();
            for (int number = 0; number < WORKERS; number++) {
                batches.add(new ImportWorker(memcached, nodes, number, login, overwrite, tally));
            }
            ItemSource source = memcached.isPresent()
                    ? new MemcachedKeys(memcached.get(), tally, PAUSE_MILLIS)
                    : new MemcachedDump(
                            new Input(Path.of(from)),
                            noExpiry == null ? OptionalLong.empty() : OptionalLong.of(noExpiry),
                            tally);
            try {
                source.list(new ItemSource.Taker() {
                    @Override
                    public void take(ItemRecord item, long bytes, long done, long all)
                            throws IOException, InterruptedException {
                        batches.add(item, bytes);
                        progress.show(Math.min(done, all - 1), all, tally.items());
                    }

                    @Override
                    public void await() throws IOException, InterruptedException {
                        batches.finish();
                    }
                });
            } finally {
                batches.finish(); // if the file is damaged, copy at least the items before the damage
            }
            progress.show(1, 1, tally.items());
        } catch (IOException e) {
            throw new CommandFailedException(
                    "the import has stopped: " + Reason.of(e) + ". " + tally + " You can repeat the command.");
        }
        if (address.isEmpty() && tally.isEmpty()) {
            err().println("WARNING: the dump is empty. If memcached has items, then memcached-tool has failed.");
        }
        out().println(tally);
        return tally.isComplete() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** Returns the address of the memcached; empty if the items come from a file. */
    private Optional<NodeTarget> address() {
        if (new Input(Path.of(from)).exists()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new NodeTarget(0, from, HostPort.of(from).toDial()));
        } catch (IllegalArgumentException _) {
            throw wrongArguments(
                    "There is no file " + HostPort.withoutLogin(from) + ", and it is no address like 127.0.0.1:11211.");
        }
    }
}
