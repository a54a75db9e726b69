package io.ringleader.lab.faults.power;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigFile;
import io.ringleader.lab.common.Commands;
import io.ringleader.lab.faults.power.Flush.Loss;
import io.ringleader.process.RestartingNode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The program of {@code make test-power}. It records a node in the {@link Guest}, and then starts a node on each of many
 * crash states of the disk. These nodes run in this process, because a boot for each state would take hours.
 *
 * <p>The guest boots twice. The second boot begins with a crash state, so the power also fails during a recovery.
 */
@CommandLine.Command(name = "test-power")
public final class PowerCuts implements Callable<Integer> {
    private static final int BOOTS = 2;
    private static final Path RUN = Guest.DIRECTORY.resolve("run");
    private static final Path FILES = RUN.resolve("files");
    /** The long timeouts suit an emulated processor. The small limits cause many snapshots and new segments. */
    private static final String CONFIG = """
            [cluster]
            name = "power"
            partitions = 16
            replicas = 1
            [timeouts]
            command_timeout_millis = 60000
            election_timeout_min_millis = 5000
            election_timeout_max_millis = 10000
            [limits]
            item_max_bytes = 65536
            snapshot_log_bytes = 65536
            wal_max_bytes = 36700160
            [[node]]
            id = 1
            client = "127.0.0.1:%1$d"
            client_listen = "%2$s:%1$d"
            peer = "127.0.0.1:12211"
            data = "%3$s/data"
            """;

    @Option(names = "--states", description = "how many crash states to check")
    private int states = 500;

    @Option(names = "--port", description = "a free port on loopback")
    private int port = 21311;

    @Option(names = "--mutant", description = "the mutant that runs in the guest")
    private Optional<String> mutant = Optional.empty();

    private final PrintStream terminal = System.out;
    /** A seed would not repeat a run, because the threads of the guest decide the order of its writes. */
    private final Random random = new Random();

    private PowerCuts() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new PowerCuts()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try {
            if (states < BOOTS) {
                throw new IllegalArgumentException("STATES is " + states + ", but must be at least " + BOOTS + ".");
            }
            Commands.run("rm", "-rf", RUN.toString());
            Files.createDirectories(RUN);
            System.setOut(new PrintStream(RUN.resolve("checks.log").toFile(), StandardCharsets.UTF_8));
            terminal.println("Building the guest. The logs and disks of this run are in " + RUN + ".");
            Guest.build(CONFIG.formatted(port, "0.0.0.0", "/disk"), mutant);
            run(ConfigFile.load(Files.writeString(
                    RUN.resolve("cluster.toml"), CONFIG.formatted(port, "127.0.0.1", FILES.toAbsolutePath()))));
            return 0;
        } catch (IOException | IllegalArgumentException | AssertionError e) {
            System.err.println("test-power: " + e.getMessage());
            return 1;
        }
    }

    private void run(ClusterConfig config) throws IOException, InterruptedException {
        Clients clients = new Clients(port);
        DiskImage durable = new DiskImage(RUN.resolve("durable.img"));
        durable.format();
        for (int boot = 1; boot <= BOOTS; boot++) {
            terminal.printf("Boot %d: recording %d commands.%n", boot, Clients.COUNT * Clients.COMMANDS_EACH);
            Path record = RUN.resolve("boot-" + boot + ".record");
            try (Guest guest = new Guest(durable.copy("guest.img"), record, port)) {
                clients.write(guest, random);
            }
            List<Flush> flushes = Flush.parse(Files.readAllBytes(record));
            Set<Long> cuts = chooseCuts(flushes, states / BOOTS);
            terminal.printf("Boot %d: checking power cuts at %d of %d flushes.%n", boot, cuts.size(), flushes.size());
            long lastCut = Collections.max(cuts);
            for (Flush flush : flushes) {
                if (cuts.contains(flush.position())) {
                    check(durable, flush, config, clients);
                }
                if (flush.position() == lastCut) { // the next boot finds torn writes
                    durable.apply(flush.survivors(Loss.SOME_SECTORS, random));
                    clients.continueFrom(lastCut);
                    break;
                }
                durable.apply(flush.writes());
            }
        }
        terminal.println("The node started in every crash state, and had every acknowledged write.");
    }

    /**
     * Returns the positions of the flushes at which the power fails. Most flushes only end a batch of the log. So this
     * method prefers the first flushes, at which the node creates or repairs its files, and the flushes of the journal.
     */
    private Set<Long> chooseCuts(List<Flush> flushes, int count) {
        List<Flush> shuffled = new ArrayList<>(flushes);
        Collections.shuffle(shuffled, random);
        return Stream.of(
                        flushes.stream().limit(count / 5),
                        shuffled.stream().filter(Flush::writesJournal).limit(count / 3),
                        shuffled.stream())
                .flatMap(some -> some.map(Flush::position))
                .distinct()
                .limit(count)
                .collect(Collectors.toSet());
    }

    /** Starts a node on a disk whose power has failed during this flush, and checks its items. */
    private void check(DiskImage durable, Flush flush, ClusterConfig config, Clients clients) throws IOException {
        Loss loss = Loss.values()[random.nextInt(Loss.values().length)];
        String cut = "The power failed at byte " + flush.position() + " of the record, and the disk's cache lost "
                + loss + ".";
        System.out.println(cut);
        DiskImage crashed = durable.copy("crashed.img");
        crashed.apply(flush.survivors(loss, random));
        crashed.extractTo(FILES);
        try (RestartingNode node = new RestartingNode(config, config.node(1).orElseThrow(), true, (loop, cause) -> {
            System.err.println("test-power: " + cut + " Then the node failed.");
            cause.printStackTrace();
            Runtime.getRuntime().halt(1);
        })) {
            node.start();
            clients.check(flush.position());
        } catch (IOException | AssertionError e) {
            throw new AssertionError(cut + " The disk is " + crashed.path() + ".\n" + e.getMessage(), e);
        }
    }
}
