package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.config.Limits;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Hit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that put load on the cluster: few or hundreds, with small or large values, on a few hot keys or on enough
 * keys to fill the memory. They check only that each value is {@linkplain LargeValues intact}. The checks of errors,
 * times and memory judge the other effects.
 */
public final class Crowd extends PausingClients<SimCluster> {
    /** Separates commands that each have an answer. */
    static final String THEN = "\0";

    private static final int CHURNED_KEYS = 64;
    private static final int CHURNED_ROUNDS = 5;
    private static final int KEYS_AT_ONCE = 16;
    private static final int FAILURES_MAX = 10;
    private static final int ITEM_BYTES = 100;
    private static final int FILLING_KEYS_MAX = 4_000;
    private static final int STEADY_VALUE_MAX_BYTES = 32 << 10;
    private static final long EXPIRED_MILLIS = 15_000;
    /** With the connections of more backups, nodes could have too many clients. */
    private static final int BACKUPS_MAX = 4;
    /** A simulated link carries this much in about half a second. */
    private static final long POLITE_READING_BYTES = 24 << 20;

    /**
     * How the clients behave.
     *
     * @param keys how many keys they use, besides the keys that fill the memory
     * @param keyBytes with long keys, even a read needs much memory while it waits
     * @param widthMax the greatest number of keys in one command or pipeline
     * @param fillPercent how full the memory is at the beginning; with 100, nodes refuse writes
     * @param isRude whether some clients do not read their answers, or leave a transaction open
     * @param trafficBytes the clients stop after this many bytes, so that the run stays cheap
     * @param readingMaxBytes the clients pause while the answers that they await may have more bytes than this
     * @param acts few kinds of commands in most runs, because one command may free what another has left behind
     */
    public record Habits(
            int clients,
            int keys,
            int keyBytes,
            int valueBytes,
            int widthMax,
            int fillPercent,
            boolean isRude,
            long trafficBytes,
            long readingMaxBytes,
            List<Act> acts) {
        /**
         * Draws a few clients that can go on for minutes without needing more memory. Some crowds only read or only write,
         * because a read may free what writes leave behind, and the reverse.
         */
        public static Habits steady(Random random, int itemMaxBytes) {
            List<Act> acts = switch (random.nextInt(4)) {
                case 0 -> List.of(Act.GET, Act.GET_SEVERAL);
                case 1 -> Draws.some(random, Act.WRITES, pick(random, 1, 2, 3));
                default -> acts(random);
            };
            // Large values come in narrow commands, because minutes of wide commands would take too long to simulate.
            boolean isLarge = random.nextInt(3) == 0;
            return new Habits(
                    6,
                    pick(random, 1, 2, 24, 96),
                    pick(random, 1, 230),
                    isLarge ? Draws.nearBoundary(random, Math.min(itemMaxBytes, STEADY_VALUE_MAX_BYTES)) : 15,
                    isLarge ? 4 : 40,
                    0,
                    false,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    acts);
        }

        /** Draws clients that take as much as they can get. Most crowds that fill the memory also overwrite it. */
        public static Habits greedy(Random random, int itemMaxBytes, int fillPercent, long trafficBytes) {
            int valueBytes = fillPercent > 0 && trafficBytes > 16 << 20
                    ? Math.min(itemMaxBytes, pick(random, 30_000, 100_000, 300_000, 1_000_000, itemMaxBytes))
                    : Draws.nearBoundary(random, pick(random, 100, itemMaxBytes, itemMaxBytes));
            List<Act> acts = acts(random);
            acts.addAll(Collections.nCopies(fillPercent > 0 ? pick(random, 0, 1, 4) * acts.size() : 0, Act.SET));
            return new Habits(
                    pick(random, 2, 6, 30, 30, 250),
                    pick(random, 2, 4, 30, 200),
                    pick(random, 1, 1, 230),
                    valueBytes,
                    pick(random, 4, 4, 70, 1_100),
                    fillPercent,
                    random.nextInt(fillPercent > 0 ? 2 : 3) == 0,
                    trafficBytes,
                    Long.MAX_VALUE,
                    acts);
        }

        /** Draws clients that a cluster with real limits serves with ease. */
        public static Habits polite(Random random, int valueMaxBytes) {
            return new Habits(
                    pick(random, 6, 30),
                    pick(random, 4, 30, 200),
                    pick(random, 1, 1, 230),
                    Draws.nearBoundary(random, pick(random, 100, valueMaxBytes)),
                    pick(random, 4, 4, 70),
                    0,
                    false,
                    Math.max(1 << 19, 12L * valueMaxBytes),
                    POLITE_READING_BYTES,
                    acts(random));
        }

        private static List<Act> acts(Random random) {
            List<Act> all = List.of(Act.values());
            List<Act> acts = new ArrayList<>(Draws.some(random, all, pick(random, 1, 2, 3, 5, all.size())));
            acts.add(pick(random, Act.GET_SEVERAL, Act.GET_SEVERAL, Act.SET, Act.SET_TO_EXPIRE, acts.get(0)));
            return acts;
        }
    }

    private final Habits habits;
    private final String prefix;
    private final List<String> keys = new ArrayList<>();
    private final List<TextClient> rude = new ArrayList<>();
    /** If this is not 0, all clients use this server while it is up. */
    private final int home;
    /** Whether all sets have a short time to live, so that other commands often meet items that are due. */
    private final boolean expires;

    private long trafficBytes;
    private long readingBytes;
    private int churned;
    private int backups;
    private int versions;

    public Crowd(SimCluster cluster, Random random, String name, Habits habits) {
        super(cluster, random, habits.clients);
        this.habits = habits;
        prefix = name + "k".repeat(habits.keyBytes);
        home = random.nextBoolean() ? cluster.anyServer(random) : 0;
        expires = habits.fillPercent == 0 && random.nextBoolean();
        trafficBytes = habits.trafficBytes;
    }

    @Override
    public void prepare() {
        Limits limits = cluster.config().limits();
        long roomBytes =
                limits.memoryBytes() * cluster.nodes().size() / cluster.config().replicas();
        long itemBytes = habits.valueBytes + prefix.length() + ITEM_BYTES;
        boolean isCached = cluster.options().cachePrefixes.stream().anyMatch(prefix::startsWith);
        boolean untilRefused = habits.fillPercent == 100 && !isCached;
        long filling = untilRefused ? FILLING_KEYS_MAX : roomBytes / 100 * habits.fillPercent / itemBytes;
        long count =
                Math.max(Math.min(habits.keys, 2 + trafficBytes / 4 / itemBytes), Math.min(filling, FILLING_KEYS_MAX));
        int[] refusals = new int[1];
        TextClient client = cluster.client(cluster.anyNode(random));
        while (keys.size() < count && refusals[0] < cluster.config().partitions()) {
            for (long bytes = 0; bytes < 32 << 10 && keys.size() < count; bytes += itemBytes) {
                keys.add(prefix + keys.size());
                client.send(set(keys.getLast(), 0), answer -> refusals[0] += answer.equals("STORED") ? 0 : 1);
            }
            cluster.runUntil(() -> client.waiting() == 0, Hit.FOREVER, "the items of a crowd are stored");
        }
        client.close();
        cluster.note("a crowd has stored " + (keys.size() - refusals[0]) + " of " + keys.size() + " items");
    }

    @Override
    void begin(int client) {
        if (trafficBytes <= 0) {
            retire();
            return;
        }
        if (readingBytes > habits.readingMaxBytes) {
            rest(client);
            return;
        }
        if (clients[client] == null || clients[client].isClosed()) {
            boolean isHomeUp = cluster.proxies().started().contains(home)
                    || (cluster.nodes().contains(home) && cluster.isUp(home));
            clients[client] = cluster.client(isHomeUp ? home : cluster.anyServer(random));
        }
        TextClient asking = clients[client];
        if (habits.isRude && client % 3 == 1 && oneIn(3)) { // so the clients become rude at different times
            beRude(asking);
            retire();
            return;
        }
        if (habits.isRude && oneIn(2 * clients.length) && backups++ < BACKUPS_MAX) {
            int holder = 1 + random.nextInt(1_000);
            asking.send("backup hold " + holder + " 300", answer -> hangBackup(holder));
        }
        Act act = habits.acts.get(random.nextInt(habits.acts.size()));
        if (act == Act.BLUNDER) {
            blunder(client, act.command.apply(this));
            return;
        }
        List<String> commands = List.of(act.command.apply(this).split(THEN));
        int[] left = {commands.size()};
        for (String command : commands) {
            trafficBytes -= command.length() + ITEM_BYTES;
            long answerBytes = command.startsWith("g") ? (command.split(" ").length - 1L) * habits.valueBytes : 0;
            readingBytes += answerBytes;
            asking.send(command, answer -> {
                if (!habits.acts.contains(Act.BLUNDER)) { // a blunder can store any bytes
                    LargeValues.checkAnswer(cluster, command, answer);
                }
                readingBytes -= answerBytes;
                trafficBytes -= answer.length();
                if (--left[0] == 0) {
                    rest(client);
                }
            });
        }
    }

    private void blunder(int client, String text) {
        trafficBytes -= text.length() + habits.valueBytes;
        int node = cluster.anyServer(random);
        TextClient careless = cluster.clientHost().unjudgedClient(node, !oneIn(4));
        careless.sendOnly(text);
        cluster.world().after(random.nextInt(pick(random, 3, 50)), () -> {
            careless.close();
            // The node may still execute the commands. Without this pause, a few clients could overload it.
            cluster.world().after(random.nextLong(cluster.options().commandTimeoutMillis), () -> rest(client));
        });
    }

    /** Leaves a transaction open, or asks for much and reads nothing. */
    private void beRude(TextClient client) {
        rude.add(client);
        if (oneIn(3)) {
            Stream.of(conversation().split(THEN)).forEach(command -> client.send(command, answer -> {}));
            return;
        }
        String command = pick(
                random,
                Act.GET_SEVERAL.command.apply(this),
                Act.GET_AND_TOUCH.command.apply(this),
                "lru_crawler metadump all",
                "watch fetchers mutations",
                "watch raft",
                "config get cluster");
        askWithoutReading(client, (command + "\r\n").repeat(command.startsWith("g") ? 4 : 1));
    }

    /** Asks for all partitions at once, as the real command does. */
    private void hangBackup(int holder) {
        int node = cluster.anyNode(random);
        for (int partition = 0; partition < cluster.config().partitions() && !isStopped(); partition++) {
            String command = "backup " + partition + " " + holder + pick(random, " cas", " cas", " keys");
            askWithoutReading(cluster.client(node), command + "\r\n");
        }
    }

    private void askWithoutReading(TextClient client, String commands) {
        rude.add(client);
        client.send("version", answer -> {
            if (!client.isClosed()) {
                client.setReading(false);
                client.sendOnly(commands);
            }
        });
    }

    @Override
    public void stop() {
        super.stop();
        rude.forEach(TextClient::close);
    }

    // ---- parts of commands

    /** Returns a command of any kind that consists of no other kinds. */
    String plainCommand() {
        return Act.values()[random.nextInt(Act.SEVERAL.ordinal())].command.apply(this);
    }

    String several() {
        Act repeated = Act.values()[random.nextInt(Act.SEVERAL.ordinal())];
        return Stream.generate(() -> oneIn(2) ? repeated.command.apply(this) : plainCommand())
                .limit(2 + random.nextInt(4))
                .collect(Collectors.joining(THEN));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** Half of the commands go to two hot keys. */
    String key() {
        return keys.get(random.nextInt(oneIn(2) ? Math.min(2, keys.size()) : keys.size()));
    }

    /** Returns keys whose values are not much more than the remaining traffic. */
    List<String> keys() {
        long affordable = Math.max(4, Math.min(habits.trafficBytes, 1 << 30) / 8 / (habits.valueBytes + ITEM_BYTES));
        int count = Math.max(2, Draws.nearBoundary(random, (int) Math.min(habits.widthMax, affordable)));
        int first = random.nextInt(keys.size());
        trafficBytes -= (long) count * ITEM_BYTES;
        return IntStream.range(first, first + count)
                .mapToObj(each -> keys.get(each % keys.size()))
                .toList();
    }

    /** Only the line of a get may be longer than 2,048 bytes. */
    List<String> keysOfShortLine() {
        return keys().stream().limit(2_000 / (prefix.length() + 5)).toList();
    }

    /** Returns a few of these flags, in any order. */
    String flags(String all) {
        return Draws.some(random, List.of(all.split(" ")), random.nextInt(6)).stream()
                .map(flag -> " " + flag)
                .collect(Collectors.joining());
    }

    int seconds() {
        return 1 + random.nextInt(pick(random, 3, 100));
    }

    String setOfAnySize(String key) {
        return TextClient.set(key, 0, newValue(key, Draws.nearBoundary(random, habits.valueBytes)));
    }

    private String newValue(String key, int bytes) {
        return LargeValues.of(key, ++versions, bytes);
    }

    String set(String key, int seconds) {
        return TextClient.set(
                key, seconds == 0 && expires ? 1 + random.nextInt(20) : seconds, newValue(key, habits.valueBytes));
    }

    /** Returns a set with less than half of the usual value, or with a tiny value. */
    String shareOfSet(String key) {
        return TextClient.set(key, 0, newValue(key, habits.widthMax > 4 ? 3 : habits.valueBytes * 2 / 5));
    }

    /** Returns a line of a transaction that stores the present value again. */
    String update(String key) {
        trafficBytes -= habits.valueBytes;
        return pick(random, "touch %s 86400", "append %s 0 0 0\r\n", "prepend %s 0 0 0\r\n")
                        .formatted(key) + "\r\n";
    }

    String silentChange(String key) {
        trafficBytes -= habits.valueBytes / 4;
        return (oneIn(8) ? "incr " + key + " 1" : "touch " + key + " 86400") + " noreply\r\n";
    }

    /** Returns {@code begin} and some commands, which are sometimes too large for one transaction. */
    String conversation() {
        StringBuilder commands = new StringBuilder("begin");
        for (int i = pick(random, 1, 2, 3, 10); i > 0; i--) {
            commands.append(THEN)
                    .append(pick(
                                    random,
                                    Act.SET,
                                    Act.SET,
                                    Act.GET,
                                    Act.GET_SEVERAL,
                                    Act.INCREMENT,
                                    Act.DELETE,
                                    Act.APPEND,
                                    Act.META)
                            .command
                            .apply(this));
        }
        return commands.toString();
    }

    /**
     * Stores new keys and deletes nearly all older keys, as a program with sessions does. The node must not keep memory
     * for deleted keys. Their names are used again, because otherwise the hash table would keep growing.
     */
    String churn() {
        StringBuilder commands = new StringBuilder();
        for (int i = oneIn(8) ? CHURNED_KEYS : 0; i > 0; i--, churned++) {
            int all = CHURNED_KEYS * CHURNED_ROUNDS;
            String key = "churn" + (churned % CHURNED_KEYS == 0 ? all + churned : churned % all);
            commands.append("set " + key + " 0 " + (86_400 + churned) + " 1 noreply\r\n7\r\n");
            commands.append("delete churn" + (churned + CHURNED_KEYS) % all + " noreply\r\n");
        }
        return commands + "mn";
    }

    // ---- at the end

    /** Lets the items that have filled the memory expire. They must make room although no client touches them again. */
    @Override
    public void verify(int node) {
        if (node != cluster.nodes().get(0)) {
            return;
        } else if (habits.fillPercent == 0) {
            sendForAll(node, "touch %s 0"); // otherwise these items could expire while the next crowd measures
            return;
        }
        Map<String, Integer> touched = sendForAll(node, "touch %s 1");
        cluster.runMillis(EXPIRED_MILLIS);
        long before = storedBytes();
        sendForAll(node, "delete %s");
        cluster.runMillis(1_000);
        if (before - storedBytes() > cluster.config().limits().memoryBytes() / 10) {
            throw cluster.failure("Expired items keep their memory: deleting them frees " + (before - storedBytes())
                    + " bytes, after " + touched);
        }
    }

    /** Returns how often each answer came. */
    private Map<String, Integer> sendForAll(int node, String command) {
        Map<String, Integer> answers = new TreeMap<>();
        for (int first = 0, failures = 0; first < keys.size() && failures < FAILURES_MAX; ) {
            TextClient client = cluster.client(node);
            int end = Math.min(keys.size(), first + KEYS_AT_ONCE);
            for (String key : keys.subList(first, end)) {
                client.send(command.formatted(key), answer -> answers.merge(answer, 1, Integer::sum));
            }
            cluster.runUntil(() -> client.waiting() == 0, Hit.FOREVER, "the items of a crowd are removed");
            failures += client.isClosed() ? 1 : 0; // the nodes may still be applying their logs
            first = client.isClosed() ? first : end;
            client.close();
        }
        return answers;
    }

    private long storedBytes() {
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.probe(node).storedBytes())
                .sum();
    }
}
