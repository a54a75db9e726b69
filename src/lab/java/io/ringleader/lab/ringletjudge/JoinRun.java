package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.project.Mistake;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The run of stage 5: a sixth node joins five real processes, while clients count in all partitions. */
final class JoinRun {
    private static final int PARTITIONS = 8;

    /** Together, they exceed the 4 MiB after which a replica saves a snapshot. So the new replica needs a snapshot. */
    private static final int LARGE_ITEMS = 80;

    private static final int LARGE_ITEM_BYTES = 60_000;
    private static final int COPY_BEGUN_BYTES = 10_000;

    private interface Question {
        String ask(SocketClient socket) throws IOException;
    }

    private final Parts parts;
    private final Nodes nodes;
    private final Consumer<String> progress;
    private final List<CountingClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** A partition that node 6 gets. It has the large items. */
    private final int moving;

    private JoinRun(Parts parts, Nodes nodes, Consumer<String> progress) {
        this.parts = parts;
        this.nodes = nodes;
        this.progress = progress;
        moving = IntStream.range(0, PARTITIONS)
                .filter(partition -> wanted(partition).contains(Nodes.JOINER))
                .findFirst()
                .orElseThrow();
    }

    /** @param progress hears of each step when it begins */
    static void judge(Parts parts, Path classes, Path directory, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (Nodes nodes = new Nodes(classes, directory, Nodes.findFreePorts())) {
            JoinRun run = new JoinRun(parts, nodes, progress);
            try {
                run.found();
                run.announce();
                run.move();
                run.restartAll();
            } finally {
                run.threads.forEach(Thread::interrupt);
            }
        } catch (Damage e) {
            throw new Mistake("with real processes.\n  " + e.getMessage() + "\nThe logs of the nodes are in "
                    + directory + ". Replica 601 is the replica of partition 1 at node 6.");
        }
    }

    private void found() throws IOException, InterruptedException {
        progress.accept(
                "Five nodes start. Clients store 5 MB in partition " + moving + ", and count in all partitions.");
        nodes.start(Nodes.FOUNDERS);
        for (String key : largeKeys()) {
            insist(1, "set " + key, socket -> socket.set(key, largeValue(key)), "STORED"::equals);
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            String key = keys("n", partition).findFirst().orElseThrow();
            // Unlike a set, a late add cannot undo later writes.
            insist(1, "add " + key, socket -> socket.store("add", key, "0"), reply -> reply.endsWith("STORED"));
            clients.add(new CountingClient(nodes, partition, key));
        }
        for (CountingClient client : clients) {
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .name("client-" + client.partition)
                    .start(client));
        }
        awaitWrites("at the first start");
    }

    private void announce() throws IOException, InterruptedException {
        nodes.addJoinerToFile();
        for (int node : Nodes.FOUNDERS) {
            progress.accept("Node " + node + " is killed, and restarts with a cluster file that names node 6.");
            crash(node);
        }
    }

    private void move() throws IOException, InterruptedException {
        String place = where(moving, reply -> reply.matches(".*leader node \\d"));
        int leader = Integer.parseInt(place.substring(place.length() - 1));
        progress.accept("Node 6 starts. Partition " + moving + " must move to the nodes " + wanted(moving) + ".");
        nodes.launch(Nodes.JOINER);
        nodes.await(
                () -> copiedBytes() > COPY_BEGUN_BYTES,
                () -> "Nothing moves: node 6 gets no copy of partition " + moving + ", because "
                        + (nodes.runsReplica(Nodes.JOINER, moving)
                                ? "no leader has accepted its replica as a learner"
                                : "it starts no replica, or the running group has rejected it"));
        progress.accept(
                "The copy has begun. Node " + leader + ", which has led the partition, is killed, and restarts.");
        crash(leader);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            awaitPlace(partition);
        }
        awaitWrites("after the move");
    }

    private void restartAll() throws IOException, InterruptedException {
        int absent = wanted(moving).get(0);
        progress.accept("The move is complete. All nodes are killed. All but node " + absent
                + " restart, so that partition " + moving + " needs the vote of node 6.");
        threads.forEach(Thread::interrupt);
        nodes.running().forEach(nodes::kill);
        for (Thread thread : threads) {
            thread.join();
        }
        nodes.start(IntStream.rangeClosed(1, Nodes.JOINER)
                .filter(node -> node != absent)
                .boxed()
                .toList());
        for (CountingClient client : clients) {
            client.requireFinal(get(client.key));
        }
        for (String key : largeKeys()) {
            if (!get(key).equals(largeValue(key))) {
                throw new Damage("The item %s of partition %d is lost or changed after the move.", key, moving);
            }
        }
    }

    private void crash(int node) throws IOException, InterruptedException {
        nodes.kill(node);
        awaitWrites("while only node " + node + " is down");
        nodes.start(List.of(node));
    }

    /** Waits for two replies to each client, because the first reply may be older than the last step. */
    private void awaitWrites(String when) throws IOException, InterruptedException {
        List<Integer> before =
                clients.stream().map(CountingClient::acknowledged).toList();
        for (CountingClient client : clients) {
            nodes.await(
                    () -> client.acknowledged() >= before.get(client.partition) + 2,
                    () -> "Partition " + client.partition + " takes no writes " + when
                            + ". Its first voters were at the"
                            + " nodes " + nodesOf(client.partition, Nodes.FOUNDERS.size())
                            + ", and its replicas now run at the nodes " + holders(client.partition));
        }
    }

    private void awaitPlace(int partition) throws IOException, InterruptedException {
        nodes.await(
                () -> holders(partition).equals(wanted(partition)),
                () -> "The move does not end: partition " + partition + " has replicas at the nodes "
                        + holders(partition) + ", but the ring wants the nodes " + wanted(partition));
        where(partition, reply -> reply.contains("nodes " + wanted(partition)));
    }

    private String where(int partition, Predicate<String> isRight) throws IOException, InterruptedException {
        String line = "where " + clients.get(partition).key;
        return insist(1, line, socket -> socket.command(line), isRight);
    }

    private String get(String key) throws IOException, InterruptedException {
        return insist(Nodes.JOINER, "get " + key, socket -> socket.get(key).orElse(""), value -> true);
    }

    /** Repeats the question until the reply is right, because elections take their time. */
    private String insist(int node, String what, Question question, Predicate<String> isRight)
            throws IOException, InterruptedException {
        AtomicReference<String> reply = new AtomicReference<>();
        nodes.await(
                () -> {
                    try (SocketClient socket = new SocketClient(nodes.address(node), Nodes.PATIENCE)) {
                        reply.set(question.ask(socket));
                        return isRight.test(reply.get());
                    } catch (IOException e) {
                        reply.set(e.getMessage());
                        return false;
                    }
                },
                () -> "Node " + node + " gives no right reply to \"" + what + "\". The last result was: "
                        + reply.get());
        return reply.get();
    }

    private long copiedBytes() {
        File[] files =
                nodes.data(Nodes.JOINER).resolve("partition-" + moving).toFile().listFiles();
        return Optional.ofNullable(files).stream()
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum();
    }

    private List<Integer> holders(int partition) {
        return nodes.running().stream()
                .filter(node -> nodes.runsReplica(node, partition))
                .toList();
    }

    private List<Integer> wanted(int partition) {
        return nodesOf(partition, Nodes.JOINER);
    }

    private List<Integer> nodesOf(int partition, int count) {
        return parts.nodesOf(partition, count).stream()
                .map(Long::intValue)
                .sorted()
                .toList();
    }

    private List<String> largeKeys() {
        return keys("large", moving).limit(LARGE_ITEMS).toList();
    }

    private static String largeValue(String key) {
        return key + "x".repeat(LARGE_ITEM_BYTES);
    }

    private Stream<String> keys(String prefix, int partition) {
        return Stream.iterate(1, i -> i + 1).map(i -> prefix + i).filter(key -> parts.partitionOf(key) == partition);
    }
}
