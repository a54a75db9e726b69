package io.ringleader.cli.keys;

import io.ringleader.cli.client.ClusterOption;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.common.KeyText;
import io.ringleader.cli.common.ProgressBar;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringleader delete}: deletes all keys with a prefix. */
@Command(
        name = "delete",
        description = {
            "Deletes all keys that begin with a prefix, while the cluster serves. Says how many they are, and asks first.",
            "It deletes exactly the keys that it has counted, even if a client has written them again since."
        },
        mixinStandardHelpOptions = true)
public final class DeleteCommand extends Subcommand {
    @Mixin
    private ClusterOption cluster;

    @Option(
            names = "--prefix",
            required = true,
            paramLabel = "PREFIX",
            description = "The beginning of the keys, as \"ringleader keys\" prints it. It is not a pattern.")
    private String prefix;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean isConfirmed;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        if (prefix.isEmpty()) { // suppose a script passes a variable that is not set
            throw wrongArguments(
                    "--prefix is empty, which would delete all keys. If you want that, send \"backup flush\" to a node.");
        }
        Members members = cluster.members();
        Members.Found found = members.find();
        try (KeyList keys = KeyList.fetch(members, KeyText.parse(prefix), err())) {
            long count = keys.totals().items();
            if (count == 0) {
                out().println("No key begins with " + prefix
                        + (prefix.contains("*") ? " (a prefix is not a pattern, so leave out the star)" : ""));
                return ExitCode.OK;
            }
            out().println("The cluster " + found.name() + " has "
                    + keys.totals().describe() + " with the prefix " + prefix);
            if (!isConfirmed) {
                requireYes("Delete them? This cannot be undone.", "nothing was deleted");
            }
            ProgressBar progress = new ProgressBar("delete");
            new Deletion(members, found.nodes(), err()).run(keys, done -> progress.show(done, count, done));
            out().printf(Locale.ROOT, "Deleted %,d %s.%n", count, count == 1 ? "key" : "keys");
            return ExitCode.OK;
        } catch (IOException e) {
            throw KeyList.failure(e);
        }
    }
}
