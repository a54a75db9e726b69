package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.MachineClock.WallTimes;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.PartitionAges.Age;
import io.ringleader.lab.sim.workload.TimedWrite.Frame;
import io.ringleader.lab.sim.workload.TimedWrite.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Clients that store items with a time to live, in {@linkplain TimedWrite all possible ways}. An item may expire early
 * only by {@linkplain SimCluster#gainedNanos what the clocks have gained} during its life.
 *
 * <p>An item may live too long for two reasons. The time of its partition stands still while no majority of the
 * replicas is up and awake. And after a restart, this time may go back by up to a minute.
 */
final class Lifetimes extends PausingClients<SimCluster> {
    private static final int CLIENTS = 3;
    private static final int LIVES_MAX = 40;
    private static final int BEGUN_ONE_IN = 3;

    /** At the end of a run, the test waits until all items with at most this time to live have expired. */
    private static final int AWAITED_MILLIS = 8_000;

    private static final Pattern DONE = Pattern.compile("OK|STORED|TOUCHED|HD|COMMITTED|\\d+|(?s)VALUE .*END");

    /** An item, and the bounds of its right time to live. The bounds differ only for a Unix time. */
    private record Life(String key, String origin, double shortestMillis, double longestMillis, Age age) {
        @Override
        public String toString() {
            return key + ", which must live for " + shortestMillis + " to " + longestMillis + " ms after " + origin
                    + ",";
        }
    }

    private final Coverage coverage;
    private final PartitionAges ages;
    private final List<Life> lives = new ArrayList<>();

    /** The writes that this round has not drawn yet. So each write occurs once before any write occurs twice. */
    private final List<TimedWrite> undrawn = new ArrayList<>();

    private int lastNumber;

    Lifetimes(SimCluster cluster, Random random, Coverage coverage, PartitionAges ages) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
        this.ages = ages;
    }

    @Override
    void begin(int client) {
        connected(client);
        if (lives.isEmpty() || random.nextInt(BEGUN_ONE_IN) == 0) {
            new Birth(client, nextWrite()).begin();
        } else {
            look(client, lives.get(random.nextInt(lives.size())));
        }
    }

    private TimedWrite nextWrite() {
        if (undrawn.isEmpty()) {
            undrawn.addAll(TimedWrite.all());
            Collections.shuffle(undrawn, random);
        }
        return undrawn.removeLast();
    }

    /** The commands that begin one life. */
    private final class Birth {
        private final int client;
        private final TimedWrite write;
        private final String key = "life" + ++lastNumber;
        private final Age age = ages.begin(() -> cluster.partitionOf(key));
        private final MachineClock gatewayClock;
        private final MachineClock.Watch watch;
        private final Exptime exptime;
        private final List<String> sent = new ArrayList<>();
        private final List<String> answers = new ArrayList<>();

        Birth(int client, TimedWrite write) {
            this.client = client;
            this.write = write;
            gatewayClock = cluster.clockOfServer(servers[client]);
            watch = gatewayClock.watch();
            exptime = write.drawExptime(random, gatewayClock.wallMillis() / 1_000);
        }

        void begin() {
            List<String> first = new ArrayList<>(write.preparation(key, exptime, random));
            if (write.verb() != Verb.CAS) {
                write(first, "");
                return;
            }
            first.add("gets " + key);
            send(first, found -> {
                List<TextClient.Item> items = TextClient.items(found);
                if (items.isEmpty() || clients[client].isClosed()) {
                    end(found);
                } else {
                    write(new ArrayList<>(), items.get(0).casId());
                }
            });
        }

        /** The life begins when the partition applies the commit, and the read waits for that. */
        private void write(List<String> commands, String casId) {
            commands.addAll(write.commands(key, exptime, casId, random));
            commands.add("mg " + key + " t");
            send(commands, this::end);
        }

        private void send(List<String> commands, Consumer<String> onLastAnswer) {
            sent.addAll(commands);
            int count = sent.size();
            for (String command : commands) {
                clients[client].send(command, answer -> {
                    answers.add(answer);
                    if (answers.size() == count) {
                        onLastAnswer.accept(answer);
                    }
                });
            }
        }

        private void end(String read) {
            ages.look();
            WallTimes wall = watch.end();
            Life life = new Life(key, sent.toString(), exptime.shortestMillis(wall), longestMillis(wall), age);
            boolean isDone = answers.subList(0, answers.size() - 1).stream().allMatch(DONE.asMatchPredicate());
            if (isDone && write.verb() == Verb.ONCE && life.longestMillis <= 0) {
                throw cluster.failure("A transaction commits although its name has expired: " + sent);
            } else if (isDone && (read.equals("EN") || read.startsWith("HD t"))) {
                ages.restart(age);
                lives.add(life);
                judge(life, 0, read);
                limitLives();
            } else {
                requireReason(life, wall);
                ages.end(age);
            }
            rest(client);
        }

        /** A conversation that reads the item takes the time of the partition from the read. That time may go back before the commit. */
        private double longestMillis(WallTimes wall) {
            double millis = exptime.longestMillis(wall);
            boolean reads = write.frame() == Frame.CONVERSATION && write.verb() != Verb.SET;
            return reads && millis > 0 ? millis + age.setbackMillis() : millis;
        }

        /** A request may miss the item that was just stored only if this item has expired. Only an expired name or a date over a year ago is a mistake. */
        private void requireReason(Life life, WallTimes wall) {
            boolean mayBeOver = write.verb().keepsExpiry() && age.most() >= life.shortestMillis;
            boolean isRefused = answers.contains("NOT_STORED")
                    && (!write.verb().needsItem() || answers.get(0).equals("STORED"));
            boolean isNameOver = write.verb() == Verb.ONCE && life.shortestMillis <= 0;
            boolean mayBeMistaken = isNameOver || (!write.verb().keepsExpiry() && exptime.mayBeLongPast(wall));
            boolean isMistaken =
                    !mayBeMistaken && answers.stream().anyMatch(answer -> answer.startsWith("CLIENT_ERROR"));
            if (write.frame() == Frame.ONE_REQUEST && (isMistaken || (isRefused && !mayBeOver))) {
                throw cluster.failure("A transaction is refused without a reason: " + life + " has got " + answers);
            }
        }
    }

    /** Makes room for new lives by forgetting a life whose end the run will probably not see. Otherwise forgets the newest life. */
    private void limitLives() {
        if (lives.size() > LIVES_MAX) {
            List<Life> longer = lives.stream()
                    .filter(life -> life.longestMillis > AWAITED_MILLIS)
                    .toList();
            forget(longer.isEmpty() ? lives.get(LIVES_MAX) : longer.get(random.nextInt(longer.size())));
        }
    }

    /** A transaction that appends nothing also shows whether the item is there. */
    private void look(int client, Life life) {
        ages.look();
        double least = life.age.least();
        String command = switch (random.nextInt(8)) {
            case 0 -> TextClient.transaction(TextClient.store("append", life.key, 0, "") + "\r\n");
            case 1, 2 -> "mg " + life.key + " t";
            default -> "get " + life.key;
        };
        clients[client].send(command, answer -> {
            ages.look(); // a restart may have set the time back while the read waited
            if (lives.contains(life)) { // the age of a forgotten life stands still
                judge(life, Math.min(least, life.age.least()), answer);
            }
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
        if (answer.equals("END") || answer.equals("EN") || answer.equals("NOT_STORED")) {
            if (life.age.most() < life.shortestMillis) {
                throw cluster.failure(life + " ended early, after " + (long) life.age.most() + " ms at most");
            }
            coverage.saw(Sight.ITEM_EXPIRED);
            forget(life);
        } else if (answer.startsWith("VALUE ") || answer.startsWith("HD t") || answer.equals("STORED")) {
            if (life.longestMillis <= 0 || least > life.longestMillis + ages.lateMillis()) {
                throw cluster.failure(life + " is there after " + (long) least + " ms at least");
            } else if (answer.startsWith("HD t")) {
                judgeTimeLeft(life, Long.parseLong(answer.substring("HD t".length())));
            }
        }
    }

    /** Only this check notices a wrong time to live of hours or days, because no run takes that long. */
    private void judgeTimeLeft(Life life, long seconds) {
        double leftMillis = seconds < 0 ? Double.POSITIVE_INFINITY : seconds * 1_000.0;
        if (leftMillis + 1_000 < life.shortestMillis - life.age.most()
                || leftMillis > life.longestMillis + ages.lateMillis()) {
            throw cluster.failure(life + " has " + seconds + " s left after " + (long) life.age.most() + " ms at most");
        }
    }

    private void forget(Life life) {
        lives.remove(life);
        ages.end(life.age);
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
        return life.longestMillis > AWAITED_MILLIS || life.age.least() > life.longestMillis + ages.lateMillis();
    }
}
