package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import io.ringleader.lab.sim.workload.PartitionAges.Age;
import io.ringleader.store.ItemRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A client that makes backups in the same way as the backup command. First it holds transactions back, so that none can
 * begin. Then it starts the backup of each partition. Later changes do not get into the backup, so the client can end
 * the hold before it has read all items. A finished backup must contain all changes of a transaction or none.
 *
 * <p>Sometimes the client disappears during the hold. Then transactions must wait until the time of the hold is over,
 * and succeed after that.
 */
final class Backups extends PausingClients<SimCluster> {
    /** Checks whether a backup has the right items. */
    interface Witness {
        /** Called when a backup begins. Returns a check that receives the items of the finished backup. */
        Consumer<Map<String, Content>> beforeBackup();
    }

    private static final int BACKUP_ONE_IN = 12;
    private static final int KILLED_ONE_IN = 4;
    /**
     * At the end of a run, {@link #verify} is called for each node. Each call restores the last backup into a new
     * cluster with a probability of 1 / {@code RESTORED_ONE_IN}.
     */
    private static final int RESTORED_ONE_IN = 6;

    private static final int HOLDER_MAX = 999_999_999;
    private static final int HELD_MIN_MILLIS = 300;
    private static final int HELD_MAX_MILLIS = 2_000;
    private static final long WAIT_MILLIS = 60_000;
    /** The client gives up the backup of a partition after this time, because a node may have a hanging disk. */
    private static final long PATIENCE_MILLIS = 10_000;

    private static final int TRIES = 5;
    private static final long AGAIN_MILLIS = 300;

    /**
     * One {@code backup hold} command. After it, no transaction may begin for {@code millis} ms, unless the client ends
     * the hold earlier.
     */
    private static final class Hold {
        final int holder;
        final int millis;
        final List<Age> ages = new ArrayList<>();
        boolean isReleased;

        Hold(int holder, int millis) {
            this.holder = holder;
            this.millis = millis;
        }
    }

    private final Coverage coverage;
    private final PartitionAges ages;
    private final List<Witness> witnesses;
    /**
     * Holds that may still be in force, because it is not certain that this client has ended them. Each of them ends by
     * itself after its time.
     */
    private final List<Hold> forgotten = new ArrayList<>();
    /** The items of the last finished backup. */
    private List<ItemRecord> lastItems = List.of();

    /** The highest cas id that the cluster had assigned when the last finished backup began. */
    private long lastCas;

    Backups(SimCluster cluster, Random random, Coverage coverage, PartitionAges ages, List<Witness> witnesses) {
        super(cluster, random, 1);
        this.coverage = coverage;
        this.ages = ages;
        this.witnesses = witnesses;
    }

    @Override
    void begin(int client) {
        if (random.nextInt(BACKUP_ONE_IN) > 0) {
            rest(client);
            return;
        }
        Hold hold = new Hold(
                1 + random.nextInt(HOLDER_MAX), HELD_MIN_MILLIS + random.nextInt(HELD_MAX_MILLIS - HELD_MIN_MILLIS));
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            hold.ages.add(ages.begin(partition));
        }
        List<Consumer<Map<String, Content>>> judges =
                witnesses.stream().map(Witness::beforeBackup).toList();
        TextClient first = cluster.client(cluster.anyNode(random));
        first.send("backup hold " + hold.holder + " " + hold.millis, answer -> {
            if (!answer.equals("OK")) {
                release(first, hold, ended -> {});
            } else {
                tryTransaction(hold);
                if (random.nextInt(KILLED_ONE_IN) == 0) {
                    forget(hold);
                    first.close();
                    rest(0);
                } else {
                    new Reading(first, hold, judges).open();
                }
            }
        });
    }

    /** Lets the hold end by itself after its time. */
    private void forget(Hold hold) {
        hold.ages.forEach(ages::restart);
        forgotten.add(hold);
    }

    /**
     * Ends the hold. The answer OK means that the hold was in force until now, and that no transaction has begun since
     * the hold began.
     */
    private void release(TextClient first, Hold hold, Consumer<String> answered) {
        hold.isReleased = true;
        first.send("backup hold " + hold.holder + " 0", answer -> {
            if (answer.equals("OK")) {
                hold.ages.forEach(ages::end);
            } else {
                forget(hold);
            }
            first.close();
            answered.accept(answer);
            rest(0);
        });
    }

    /**
     * Returns a transaction that needs a lock in each partition: it deletes one key in each partition. No client needs
     * these keys, and usually they do not exist.
     */
    private String transaction() {
        StringBuilder commands = new StringBuilder();
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            commands.append("delete ").append(cluster.keyOf(partition, 0)).append("\r\n");
        }
        return "append ringleader:transaction 0 0 " + commands.length() + "\r\n" + commands;
    }

    private void tryTransaction(Hold hold) {
        TextClient other = cluster.client(cluster.anyNode(random));
        other.send(transaction(), answer -> {
            ages.look();
            boolean isEarly = hold.ages.stream().anyMatch(age -> age.most() < hold.millis);
            if (answer.equals("STORED") && !hold.isReleased && isEarly) {
                throw cluster.failure(
                        "Transactions were to be held for " + hold.millis + " ms, but one was done", null);
            }
            other.close();
        });
    }

    /** Reads all partitions, each from its leader. */
    private final class Reading {
        private final TextClient first;
        private final Hold hold;
        private final List<Consumer<Map<String, Content>>> judges;
        private final List<ItemRecord> items = new ArrayList<>();
        private long highestCas;
        private final int partitions = cluster.config().partitions();
        private int fixed;
        private int read;
        private boolean isWhole = true;
        private boolean wasHeld;

        Reading(TextClient first, Hold hold, List<Consumer<Map<String, Content>>> judges) {
            this.first = first;
            this.hold = hold;
            this.judges = judges;
        }

        void open() {
            for (int partition = 0; partition < partitions; partition++) {
                int leader = cluster.leaderOf(partition);
                TextClient source = cluster.client(leader == 0 ? cluster.anyNode(random) : leader);
                source.send("backup " + partition + " " + hold.holder + " cas", answer -> {
                    if (answer.startsWith("PARTITION ")) {
                        highestCas = Math.max(highestCas, Long.parseLong(answer.split(" ")[4]));
                        source.expect(rest -> finish(source, rest));
                    } else {
                        finish(source, answer);
                    }
                    fixed++;
                    if (fixed == partitions) {
                        release(first, hold, this::released);
                    }
                });
                cluster.world().after(PATIENCE_MILLIS, source::close);
            }
        }

        private void released(String answer) {
            wasHeld = answer.equals("OK");
            judge();
        }

        private void finish(TextClient source, String answer) {
            read++;
            isWhole &= answer.endsWith("END");
            if (isWhole) {
                take(answer);
            }
            source.close();
            judge();
        }

        private void take(String answer) {
            int at = 0;
            while (answer.startsWith("ITEMS ", at)) {
                int from = answer.indexOf("\r\n", at) + 2;
                int length = Integer.parseInt(answer.substring(at + "ITEMS ".length(), from - 2));
                String records = answer.substring(from, from + length);
                ByteBuffer in = ByteBuffer.wrap(records.getBytes(StandardCharsets.ISO_8859_1));
                while (in.hasRemaining()) {
                    items.add(ItemRecord.read(in));
                }
                at = from + length + 2;
            }
        }

        private static String text(byte[] bytes) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }

        private void judge() {
            if (read == partitions && wasHeld && isWhole) {
                Map<String, Content> contents = new TreeMap<>();
                items.forEach(item -> contents.put(
                        text(item.key()), new Content(text(item.value()), Integer.toUnsignedString(item.flags()))));
                judges.forEach(judge -> judge.accept(contents));
                coverage.saw(Pipelines.BACKUP);
                lastItems = items;
                lastCas = highestCas;
            }
        }
    }

    /**
     * Waits until all holds are over. Then a transaction must succeed. Sometimes also restores the last backup into a
     * new cluster.
     */
    @Override
    public void verify(int node) {
        cluster.runUntil(() -> forgotten.stream().allMatch(this::isOver), WAIT_MILLIS, "all holds are over");
        TextClient client = cluster.client(node);
        String answer = client.ask(transaction());
        for (int tries = 1; !answer.equals("STORED") && tries < TRIES; tries++) {
            cluster.runMillis(AGAIN_MILLIS); // there may be an election meanwhile
            answer = client.ask(transaction());
        }
        if (!answer.equals("STORED")) {
            throw cluster.failure("Nobody holds transactions any more, but the answer to one is " + answer, null);
        }
        client.close();
        if (!lastItems.isEmpty() && random.nextInt(RESTORED_ONE_IN) == 0) {
            long unixMillis = cluster.nowMillis() + MachineClock.WALL_ORIGIN_MILLIS;
            new Restore(random.nextLong(), cluster.options(), lastItems, lastCas, unixMillis).run();
            coverage.saw(Pipelines.RESTORE);
        }
    }

    private boolean isOver(Hold hold) {
        return hold.ages.stream().allMatch(age -> age.least() > hold.millis + ages.lateMillis());
    }
}
