package io.ringleader.cli.admin;

import io.ringleader.cli.common.KeyText;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import io.ringleader.http.Json;
import io.ringleader.store.command.CommandWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader where}: shows which nodes store a key. */
@Command(
        name = "where",
        description = {
            "Shows the partition of a key, its replicas, and its leader.",
            "Without --config or --node, it uses " + WhereCommand.LOCAL_FILE + ", which \"ringleader local\" writes.",
            "With --node, name at least one node that has a replica of the key.",
            "A replica is a leader, follower, candidate or pre-candidate, or:",
            "- learner: it does not vote, usually because it still copies the data.",
            "- deposed leader: it claims to lead, but another replica has a higher term.",
            "- no replica yet: the ring wants a replica on this node, but it has none.",
            "- down: the node does not answer, or must not serve. The reason follows.",
            "- not asked: no --node names this node.",
            "During a change of the ring, \"leaving\" marks each replica that the new ring does not want.",
            "Exit code: 0 if it finds a leader, otherwise 1."
        },
        mixinStandardHelpOptions = true)
public final class WhereCommand extends Subcommand {
    static final String LOCAL_FILE = "data/cluster.toml";

    /** Java replaces each byte of an argument that it cannot decode by U+FFFD. */
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\\x00-\\x20\\x7f\\x{fffd}]");

    @Parameters(
            paramLabel = "KEY",
            description = "The key, which need not exist. \\x20 stands for a byte that cannot be printed."
                    + " Write a leading @ as \\x40, and a leading - as \\x2d.")
    private String keyText;

    @Mixin
    private StatusOptions cluster;

    @Option(
            names = "--timeout",
            paramLabel = "MILLIS",
            defaultValue = "1000",
            description = "How long to wait for a node, or for an election (${DEFAULT-VALUE})."
                    + " Without this option, a silent majority gets about 15 s.")
    private int timeoutMillis;

    @Option(names = "--json", description = "Write one line of JSON instead.")
    private boolean json;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        byte[] key = key();
        cluster.defaultTo(Path.of(LOCAL_FILE));
        KeyLocation location = KeyLocation.of(
                key,
                cluster.question(timeoutMillis, true)
                        .askWhile(poll -> awaitsElection(KeyLocation.of(key, poll.reports())))
                        .reports());
        if (json) {
            out().println(Json.of(location));
        } else {
            location.print(out());
        }
        return location.hasLeader() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static boolean awaitsElection(KeyLocation location) {
        return !location.hasLeader() && location.isAnyAsked();
    }

    private byte[] key() {
        if (NEEDS_ESCAPE.matcher(keyText).find()) {
            throw wrongArguments("KEY has a space or a byte that cannot be printed. If a binary client has stored such"
                    + " a key, write the byte in hexadecimal, such as \\x20 for a space.");
        }
        byte[] key = KeyText.parse(keyText);
        if (key.length < 1 || key.length > CommandWriter.MAX_KEY_BYTES) {
            throw wrongArguments(
                    "KEY has " + key.length + " bytes but must have 1 to " + CommandWriter.MAX_KEY_BYTES + ".");
        }
        return key;
    }
}
