package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.PartitionAges.Age;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Clients that store items with a time to live, in all possible ways. No item may expire early, even if wall clocks are
 * wrong.
 *
 * <p>An item may live too long for two reasons. The time of its partition stands still while no majority of the
 * replicas is up and awake. And after a restart, this time may go back by up to a minute.
 */
final class Lifetimes extends PausingClients<SimCluster> {
    private static final int CLIENTS = 3;
    private static final int LIVES_MAX = 40;
    private static final int BEGUN_ONE_IN = 4;
    /**
     * Times to live, from one second to 30 days. At the end of a run, the test waits until all items with a time to
     * live of at most {@link #AWAITED_SECONDS} have expired.
     */
    private static final List<Integer> SECONDS = List.of(1, 2, 4, 8, 60, 3_600, 7_200, 86_400, 2_592_000);

    /** Only for a name, a number above 30 days is still a duration. */
    private static final int NAME_MAX_SECONDS = 999_999_999;

    private static final int AWAITED_SECONDS = 8;
    private static final Set<String> DONE = Set.of("OK", "STORED", "TOUCHED", "HD", "COMMITTED");

    /** The ways to set the time to live of an item. */
    private enum Way {
        SET,
        ADD,
        TOUCH,
        META,
        TRANSACTION,
        CONVERSATION,
        /** A transaction changes the value and keeps the time to live. */
        KEPT,
        /** Like {@link #KEPT}, in one request. */
        UPDATED,
        /** A transaction in one request touches the item. */
        RENEWED,
        NAME;

        List<String> commands(String key, int seconds, Random random) {
            String timed = "set " + key + " 0 " + seconds + " 1\r\n7";
            String beside = "set " + key + "b 0 0 1\r\nx";
            // The life begins when the partition applies the commit, and a get waits for that.
            String read = "get " + key;
            return switch (this) {
                case SET -> List.of(timed);
                case ADD -> List.of("add " + key + " 0 " + seconds + " 1\r\nx");
                case TOUCH -> List.of(TextClient.set(key, 0, "x"), "touch " + key + " " + seconds);
                case META -> List.of("ms " + key + " 1 T" + seconds + "\r\nx");
                case TRANSACTION -> List.of(TextClient.transaction(timed + "\r\n" + beside + "\r\n"), read);
                case CONVERSATION -> List.of("begin", timed, beside, "commit");
                case KEPT -> List.of(timed, "begin", "append " + key + " 0 0 1\r\ny", beside, "commit");
                case UPDATED -> {
                    String update =
                            pick(random, "incr %s 5", "decr %s 5", "append %s 0 0 1\r\ny", "prepend %s 0 0 1\r\ny");
                    yield List.of(timed, TextClient.transaction(update.formatted(key) + "\r\n" + beside + "\r\n"));
                }
                case RENEWED ->
                    List.of(
                            TextClient.set(key, pick(random, 0, 3_600), "x"),
                            TextClient.transaction("touch " + key + " " + seconds + "\r\n" + beside + "\r\n"),
                            read);
                case NAME ->
                    List.of(TextClient.transaction("once " + key + " " + seconds + "\r\n" + beside + "\r\n"), read);
            };
        }
    }

    private record Life(String key, Way way, int seconds, Age age) {
        @Override
        public String toString() {
            return key + ", which was told by " + way + " to live for " + seconds + " s,";
        }
    }

    private final Coverage coverage;
    private final PartitionAges ages;
    private final List<Life> lives = new ArrayList<>();
    private int lastNumber;

    Lifetimes(SimCluster cluster, Random random, Coverage coverage, PartitionAges ages) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
        this.ages = ages;
    }

    @Override
    void begin(int client) {
        connected(client);
        if (lives.isEmpty() || (lives.size() < LIVES_MAX && random.nextInt(BEGUN_ONE_IN) == 0)) {
            beginLife(client);
        } else {
            look(client, lives.get(random.nextInt(lives.size())));
        }
    }

    private void beginLife(int client) {
        Way way = Way.values()[random.nextInt(Way.values().length)];
        String key = "life" + ++lastNumber;
        int seconds = SECONDS.get(random.nextInt(SECONDS.size()));
        if (way == Way.NAME && random.nextInt(3) == 0) {
            seconds = pick(random, 2_592_001, 7_776_000, NAME_MAX_SECONDS);
        }
        Life life = new Life(key, way, seconds, ages.begin(() -> cluster.partitionOf(key)));
        List<String> answers = new ArrayList<>();
        List<String> commands = way.commands(key, seconds, random);
        for (String command : commands) {
            clients[client].send(command, answer -> {
                answers.add(answer);
                if (answers.size() < commands.size()) {
                    return;
                }
                if (answers.stream().allMatch(each -> DONE.contains(each) || each.endsWith("END"))) {
                    ages.restart(life.age);
                    lives.add(life);
                } else {
                    requireReason(life, answers);
                    ages.end(life.age);
                }
                rest(client);
            });
        }
    }

    /** A transaction may miss the item that was just stored only if this item has expired. */
    private void requireReason(Life life, List<String> answers) {
        ages.look();
        boolean mayBeOver = life.way == Way.UPDATED && life.age.most() >= life.seconds * 1_000.0;
        if (answers.get(0).equals("STORED") && answers.contains("NOT_STORED") && life.way != Way.KEPT && !mayBeOver) {
            throw cluster.failure("A transaction is refused without a reason: " + life + " has got " + answers);
        }
    }

    /** A transaction that appends nothing also shows whether the item is there. */
    private void look(int client, Life life) {
        ages.look();
        double least = life.age.least();
        String update = TextClient.transaction(TextClient.store("append", life.key, 0, "") + "\r\n");
        clients[client].send(random.nextInt(8) == 0 ? update : "get " + life.key, answer -> {
            ages.look(); // a restart may have set the time back while the read waited
            judge(life, Math.min(least, life.age.least()), answer);
            rest(client);
        });
    }

    /**
     * Checks the answer to a read of the item.
     *
     * @param least the lowest possible age of the item in ms when the client sent the read
     */
    private void judge(Life life, double least, String answer) {
        ages.look();
        double toldMillis = life.seconds * 1_000.0;
        if (answer.equals("END") || answer.equals("NOT_STORED")) {
            if (life.age.most() < toldMillis) {
                throw cluster.failure(life + " ended early, after " + (long) life.age.most() + " ms at most");
            }
            coverage.saw(Sight.ITEM_EXPIRED);
            lives.remove(life);
            ages.end(life.age);
        } else if ((answer.startsWith("VALUE ") || answer.equals("STORED")) && least > toldMillis + ages.lateMillis()) {
            throw cluster.failure(life + " is there after " + (long) least + " ms at least");
        }
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        for (Life life : List.copyOf(lives)) {
            judge(life, 0, client.ask("get " + life.key));
        }
        cluster.runUntil(() -> lives.stream().allMatch(this::isOver), 60_000, "short lives are over");
        for (Life life : List.copyOf(lives)) {
            judge(life, life.age.least(), client.ask("get " + life.key));
        }
        client.close();
    }

    private boolean isOver(Life life) {
        return life.seconds > AWAITED_SECONDS || life.age.least() > life.seconds * 1_000.0 + ages.lateMillis();
    }
}
