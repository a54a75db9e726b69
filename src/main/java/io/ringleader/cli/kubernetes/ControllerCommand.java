package io.ringleader.cli.kubernetes;

import io.ringleader.cli.common.Subcommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringleader controller}: the process that the Helm chart starts beside the nodes. */
@Command(
        name = "controller",
        description = "Brings a cluster on Kubernetes to the values of its Helm chart. The chart starts this command.",
        mixinStandardHelpOptions = true)
public final class ControllerCommand extends Subcommand {
    private static final long BUSY_PAUSE_MILLIS = 1_000;
    private static final long IDLE_PAUSE_MILLIS = 5_000;

    @Option(names = "--release", required = true, paramLabel = "NAME", description = "The name of the StatefulSet.")
    private String release;

    @Option(names = "--namespace", required = true, paramLabel = "NAME", description = "The namespace of the release.")
    private String namespace;

    @Option(names = "--checksum", required = true, paramLabel = "TEXT", description = "The checksum of all values.")
    private String checksum;

    @Option(names = "--nodes", required = true, paramLabel = "N", description = "The wanted number of nodes.")
    private int nodes;

    @Option(names = "--settings", required = true, paramLabel = "BASE64", description = "The wanted settings, as TOML.")
    private String settings;

    @Option(names = "--read-zones", description = "Read the zones of the machines, instead of using their names.")
    private boolean readsZones;

    @Option(names = "--allow-outage", description = "Repartition the cluster if the settings ask for it.")
    private boolean allowsOutage;

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            defaultValue = "/tmp/ready",
            description = "This file exists while the cluster has the wanted values (${DEFAULT-VALUE}).")
    private Path readyFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Names names = new Names(release, namespace);
        Api api = Api.ofThisPod(System.getenv());
        Controller controller =
                new Controller(new Release(api, names, readsZones, InstantSource.system()), new SecureRandom());
        String toml = new String(Base64.getDecoder().decode(settings), StandardCharsets.UTF_8);
        while (true) {
            // Check again each time, because the file of the users may change.
            if (controller.step(Wanted.check(names, checksum, nodes, toml, allowsOutage))) {
                Files.writeString(readyFile, "");
                Thread.sleep(IDLE_PAUSE_MILLIS);
            } else {
                Files.deleteIfExists(readyFile);
                Thread.sleep(BUSY_PAUSE_MILLIS);
            }
        }
    }
}
