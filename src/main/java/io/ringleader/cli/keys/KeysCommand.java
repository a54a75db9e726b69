package io.ringleader.cli.keys;

import io.ringleader.cli.client.ClusterOption;
import io.ringleader.cli.common.KeyText;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.cli.common.TextTable;
import io.ringleader.config.ConfigException;
import io.ringleader.store.item.KeyRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringleader keys}: shows which keys take the memory of a cluster. */
@Command(
        name = "keys",
        description = {
            "Shows items and bytes by prefix for the whole cluster, largest first.",
            "An indented prefix is a part of the prefix above it. Bytes count each item once, as the memory limit does."
        },
        mixinStandardHelpOptions = true)
public final class KeysCommand extends Subcommand {
    private static final int PRINTED_CHARS = 32 << 10;
    private static final String BY_PREFIX = "prefix";
    private static final String BY_PARTITION_KEY = "partition-key";

    @Mixin
    private ClusterOption cluster;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "List the keys that begin with PREFIX instead, each with its bytes and its seconds to live."
                    + " '' lists all keys. \\x20 stands for a byte that cannot be printed.")
    private String prefix;

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "Count by prefix (the default), or by partition-key, which is the text in braces.")
    private String by;

    @Option(
            names = "--top",
            paramLabel = "N",
            defaultValue = "30",
            description = "Show at most this many rows (${DEFAULT-VALUE}).")
    private int top;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        if (top < 1 || top > 10_000) {
            throw wrongArguments("--top is " + top + " but must be 1 to 10000.");
        }
        if (by != null && !by.equals(BY_PREFIX) && !by.equals(BY_PARTITION_KEY)) {
            throw wrongArguments("--by is " + by + " but must be prefix or partition-key.");
        }
        if (by != null && prefix != null) {
            throw wrongArguments("--prefix lists keys, and --by counts them. Give only one of these options.");
        }
        try (KeyList keys = KeyList.fetch(cluster.members(), KeyText.parse(prefix == null ? "" : prefix), err())) {
            if (prefix == null) {
                summarize(keys);
            } else {
                list(keys);
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw KeyList.failure(e);
        }
    }

    private void summarize(KeyList keys) {
        boolean isByPartitionKey = BY_PARTITION_KEY.equals(by);
        List<Prefixes.Row> rows = isByPartitionKey
                ? Prefixes.largestPartitionKeys(keys, keys.totals(), top)
                : Prefixes.largest(keys, keys.totals(), top);
        TextTable table = new TextTable(
                Set.of(0), isByPartitionKey ? "partition key" : "prefix", "items", "bytes", "never expire");
        Totals other = keys.totals();
        for (Prefixes.Row row : rows) {
            addRow(table, "  ".repeat(row.depth()) + KeyText.of(row.prefix()), row.totals());
            other = row.depth() == 0 ? other.minus(row.totals()) : other;
        }
        if (other.items() > 0) {
            addRow(table, "(other keys)", other);
        }
        addRow(table, "(all keys)", keys.totals());
        table.print(out());
    }

    private static void addRow(TextTable table, String name, Totals totals) {
        table.row(name, number(totals.items()), number(totals.bytes()), number(totals.neverExpire()));
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private void list(KeyList keys) {
        long nowMillis = System.currentTimeMillis();
        PrintWriter out = out();
        StringBuilder lines = new StringBuilder();
        for (KeyRecord key : keys) {
            long seconds = Math.max(0, Math.ceilDiv(key.expiresAtMillis() - nowMillis, 1000));
            lines.append(KeyText.of(key.key())).append(" bytes=").append(key.sizeBytes());
            lines.append(" ttl=").append(key.expires() ? seconds : "never").append('\n');
            if (lines.length() > PRINTED_CHARS) {
                out.append(lines);
                lines.setLength(0);
            }
        }
        out.append(lines).flush();
        err().println(keys.totals().describe());
    }
}
