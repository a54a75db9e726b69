package io.ringleader.lab.learn;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * A small run for each exercise of the database, in which the draft of the exercise does damage. The clusters have three
 * real nodes on a simulated network, with simulated disks and clocks. {@code make exercise} runs this class without JUnit.
 */
final class DamageRuns {
    static final String NO_DAMAGE = "No damage.";
    private static final String STORED = "STORED";

    private final StringBuilder story = new StringBuilder();

    private DamageRuns() {}

    /** @param arguments the name of the exercise */
    public static void main(String[] arguments) {
        System.out.println(story(arguments[0]));
    }

    /** Makes the run of the exercise, and returns what happened. The last line is the verdict. */
    static String story(String exercise) {
        Logger log = (Logger) LoggerFactory.getLogger("io.ringleader");
        Level before = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            return new DamageRuns().run(exercise);
        } finally {
            log.setLevel(before);
        }
    }

    private String run(String exercise) {
        switch (exercise) {
            case "once" -> loseAnAnswer();
            case "group-commit" -> cutThePower();
            case "ring" -> addANode();
            case "two-phase" -> transferMoney();
            case "expiry" -> failOverToAWrongClock();
            default -> throw new IllegalArgumentException("DamageRuns has no run for the exercise " + exercise + ".");
        }
        return story.toString();
    }

    private void loseAnAnswer() {
        SimCluster cluster = cluster(1);
        int leader = cluster.leaderOf(0);
        int follower = cluster.followerOf(0);
        TextClient client = cluster.client(follower);
        tell("A client of a follower sets a counter to 0: %s", client.ask(TextClient.set("visits", 0, "0")));

        cluster.world().cutLink(SimCluster.host(leader), SimCluster.host(follower));
        List<String> answers = new ArrayList<>();
        client.send("incr visits 1", answers::add);
        cluster.runMillis(20);
        tell(
                "The client sends one incr. At the leader, the counter is now %s.",
                cluster.client(leader).value("visits"));

        cluster.crashSilently(leader);
        tell("The leader crashes before its answer arrives, so the follower asks the next leader.");
        cluster.runUntil(() -> !answers.isEmpty(), 10_000, "the incr is answered");
        String counter = client.value("visits");
        tell("The client gets the answer: %s", answers.get(0));
        judge(answers.get(0).equals("1") && "1".equals(counter), "after one incr, the counter is " + counter);
    }

    private void cutThePower() {
        SimCluster cluster = cluster(1);
        TextClient client = cluster.client(cluster.leaderOf(0));
        tell("A client sets an order to \"open\": %s", client.ask(TextClient.set("order", 0, "open")));
        cluster.runMillis(100);

        cluster.nodes().forEach(node -> cluster.stallDisk(node, 100));
        List<String> answers = new ArrayList<>();
        client.send(TextClient.set("order", 0, "paid"), answers::add);
        cluster.runMillis(50);
        tell(
                "The disks are busy for 100 ms. The client sets the order to \"paid\": %s",
                answers.isEmpty() ? "no answer yet" : answers.get(0));
        String acknowledged = answers.contains(STORED) ? "paid" : "open";

        cluster.nodes().forEach(cluster::crash);
        String order = cluster.start().awaitLeaders().client(1).value("order");
        tell("After 50 ms, all nodes lose power. They restart, and the order is \"%s\".", order);
        judge(Objects.equals(order, acknowledged), "an acknowledged write is lost");
    }

    private void addANode() {
        Ring before = ring(9);
        Ring after = ring(10);
        List<Integer> receivers = IntStream.range(0, after.partitions())
                .boxed()
                .flatMap(partition -> after.replicas(partition).stream()
                        .filter(node -> !before.replicas(partition).contains(node)))
                .toList();
        int share = after.replicaCount(10);
        tell("Nine nodes hold 100 partitions, with three replicas each. A tenth node joins.");
        tell("The new ring gives the new node %d replicas.", share);
        tell("It also moves %d replicas from one old node to another.", receivers.size() - share);
        judge(
                receivers.size() < 2 * share,
                "the nodes must copy " + receivers.size() + " of 300 replicas, and 30 would do");
    }

    private static Ring ring(int nodes) {
        return Ring.build(IntStream.rangeClosed(1, nodes).boxed().toList(), 100, 3, 128, 1.1);
    }

    private void transferMoney() {
        SimCluster cluster = cluster(3);
        TextClient client = cluster.client(1);
        String ann = cluster.keyOf(0, 0);
        String bob = cluster.keyOf(1, 0);
        String eve = cluster.keyOf(2, 0);
        client.ask(TextClient.set(ann, 0, "100"));
        client.ask(TextClient.set(bob, 0, "0"));
        tell("Ann has %d coins, and Bob has %d. Eve has closed her account.", coins(client, ann), coins(client, bob));

        tell("In one transaction over three partitions, Ann pays Bob and Eve 30 coins each.");
        String answer = client.ask(TextClient.transaction(replace(ann, 40) + replace(bob, 30) + replace(eve, 30)));
        tell("The partition of Eve finds no account. The client gets the answer: %s", answer);

        int sum = coins(client, ann) + coins(client, bob) + coins(client, eve);
        tell("Now Ann has %d coins, Bob %d, and Eve %d.", coins(client, ann), coins(client, bob), coins(client, eve));
        judge(sum == 100, (100 - sum) + " coins have vanished");
    }

    private static String replace(String account, int coins) {
        return TextClient.store("replace", account, 0, Integer.toString(coins)) + "\r\n";
    }

    private static int coins(TextClient client, String account) {
        return Integer.parseInt(Objects.requireNonNullElse(client.value(account), "0"));
    }

    private void failOverToAWrongClock() {
        SimCluster cluster = cluster(1);
        int leader = cluster.leaderOf(0);
        TextClient client = cluster.client(cluster.followerOf(0));
        tell("Ann takes a lock for 10 s, with add: %s", client.ask(TextClient.store("add", "lock", 10, "Ann")));

        cluster.nodes().stream().filter(node -> node != leader).forEach(node -> cluster.skew(node, 3_600_000));
        cluster.crash(leader);
        cluster.runMillis(2_000);
        tell("The leader crashes. Node %d takes over, and its wall clock is an hour ahead.", cluster.leaderOf(0));
        String take = TextClient.store("add", "lock", 10, "Bob");
        String early = client.ask(take);
        tell("After 2 s, Bob tries to take the lock: %s", early);
        if (early.equals(STORED)) {
            judge(false, "Ann and Bob both hold the lock");
            return;
        }

        cluster.runMillis(10_000);
        String late = client.ask(take);
        tell("After 12 s, Bob tries again: %s", late);
        judge(late.equals(STORED), "the lock has not expired");
    }

    private static SimCluster cluster(int partitions) {
        ClusterOptions options = new ClusterOptions();
        options.partitions = partitions;
        SimCluster cluster = new SimCluster(1, options).start().awaitLeaders();
        cluster.awaitVoters();
        cluster.runMillis(1_000);
        return cluster;
    }

    private void tell(String format, Object... values) {
        story.append(format.formatted(values)).append('\n');
    }

    private void judge(boolean isSound, String damage) {
        story.append(isSound ? NO_DAMAGE : "DAMAGE: " + damage + ".");
    }
}
