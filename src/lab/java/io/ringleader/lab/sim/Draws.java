package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.CommandOrder;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.ReadPolicy;
import io.ringleader.config.Schema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Draws the settings of the configuration file that matter in every kind of run. */
public final class Draws {
    private static final String SHORTEST_FILE = """
            [cluster]
            name = "orchard"
            replicas = 1

            [[node]]
            id = 1
            client = "127.0.0.1:11211"
            peer = "127.0.0.1:31211"
            data = "/node1"
            """;

    /** A run with a limit for idle clients uses this limit. */
    private static final long IDLE_MILLIS = 2_000;

    /** More connections than the workloads need, but so few that a fault can take all of them. */
    public static final int FEW_CONNECTIONS = 350;

    static final long DAY_MILLIS = 86_400_000;

    private Draws() {}

    /** Returns the configuration of a file that sets only what it must. */
    static ClusterConfig defaults() {
        try {
            return ConfigFile.parse(SHORTEST_FILE, Path.of("/ringleader.toml"));
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Gives the options the cluster of a file that names three nodes, and sets nothing else. */
    static void useDefaultCluster(ClusterOptions options) {
        ClusterConfig defaults = defaults();
        options.nodes = 3;
        options.replicas = 3;
        options.partitions = defaults.partitions();
        options.virtualNodes = defaults.get(Schema.VIRTUAL_NODES).intValue();
        options.loadFactor = defaults.get(Schema.LOAD_FACTOR);
        options.layout = defaults.ringRecord().layout();
        options.reads = ReadPolicy.of(defaults.settings());
        options.trashMillis = defaults.get(Schema.TRASH);
        options.zones = 0;
        options.reluctant = List.of();
    }

    /** Draws settings that no client should notice, and the speed of the disks. */
    public static void drawForNodes(Random random, ClusterOptions options) {
        options.peerSecret = pick(random, Optional.empty(), Optional.of("a secret of all nodes"));
        options.virtualNodes = pick(random, 1, 32, 128);
        options.loadFactor = pick(random, 1.0, 1.1, 1.25, 10.0);
        options.zones = pick(random, 0, 2, 3, 3);
        options.oneMachine = random.nextBoolean();
        options.loopThreads = pick(random, 1, 2, 3, 3, 3);
        options.heartbeatMillis = pick(random, 30, 50, 50, 60);
        options.stopMillis = pick(random, 300, 3_000);
        options.writeNanosPerByte = pick(random, 0, 0, 2, 20);
        options.readNanosPerByte = pick(random, 0, 0, 2, 200);
    }

    /** Draws the rules for clients. The clients of the run must expect their effects. */
    public static void drawForClients(Random random, ClusterOptions options) {
        boolean logsIn = random.nextInt(4) == 0;
        options.logsIn = logsIn;
        options.maxConnections = pick(random, FEW_CONNECTIONS, 1_000);
        options.passwords = logsIn || random.nextInt(8) == 0 ? Map.of("ann", "apple") : Map.of();
        options.settings = options.settings
                .with(Schema.ANY_CLIENTS, !options.passwords.isEmpty() && (!logsIn || random.nextBoolean()))
                .with(Schema.SHUTDOWN_COMMAND, random.nextBoolean())
                .with(Schema.CLIENT_IDLE, pick(random, 0L, 0L, IDLE_MILLIS))
                .with(Schema.REFUSED_SET_REMOVES, random.nextBoolean())
                .with(Schema.PLAIN_VERSION, random.nextBoolean())
                .with(Schema.REFUSE_FLUSH_ALL, random.nextBoolean());
    }

    @SafeVarargs
    public static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /**
     * Returns a number up to {@code most}. Usually it is close to {@code most} or to a power of two, where limits are.
     */
    public static int nearBoundary(Random random, int most) {
        int boundary = random.nextInt(3) == 0
                ? most
                : 1 << random.nextInt(Integer.SIZE - Integer.numberOfLeadingZeros(most | 1));
        int distance = pick(random, 0, 1, -1, -random.nextInt(64), -random.nextInt(boundary / 2 + 1));
        return Math.max(0, Math.min(most, boundary + distance));
    }

    /** Returns this many of the choices, but no more than there are. */
    public static <T> List<T> some(Random random, List<T> choices, int count) {
        List<T> all = new ArrayList<>(choices);
        Collections.shuffle(all, random);
        return all.subList(0, Math.min(count, all.size()));
    }

    /**
     * Returns the random numbers for the plan of a run. Generators with the seeds 1, 2, 3 and so on begin with nearly
     * equal numbers, so this method first spreads the seeds.
     */
    public static Random randomOf(long seed) {
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    /** Describes the settings that this class draws. */
    public static String describe(ClusterOptions options) {
        return options.nodes + " nodes, " + options.partitions + " partitions, "
                + (options.hasPartitionKeys ? "partition keys, " : "")
                + Math.min(options.nodes, options.replicas) + " replicas, " + options.layout.word() + ", "
                + options.zones + " zones, "
                + (options.reluctant.isEmpty() ? "" : options.reluctant + " do not lead, ") + options.loopThreads
                + " loop threads, command timeout " + options.commandTimeoutMillis + " ms, trash for "
                + options.trashMillis + " ms, "
                + (options.reads.reliesOnClocks()
                        ? options.reads.mode().word() + " reads for a drift of " + options.reads.clockDriftMaxPercent()
                                + " %, "
                        : "")
                + (options.lookUpMillis > 0 ? "look-ups take " + options.lookUpMillis + " ms, " : "")
                + (options.order == CommandOrder.KEY ? "--order key, " : "")
                + (options.logsIn ? "clients log in, " : "") + options.settings;
    }
}
