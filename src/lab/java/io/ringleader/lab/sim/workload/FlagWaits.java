package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * One client changes a flag. The other clients read the flag, and wait until it has {@code changed}. No watcher may wake before a
 * later change was sent, which would show that an older read has judged it. Each watcher must wake after a change. The next change
 * waits for that, because its notice would hide a lost notice.
 */
final class FlagWaits extends PausingClients<SimCluster> {
    private static final int WRITER = 0;
    private static final int CLIENTS = 5;
    private static final int REMOVES_ONE_IN = 5;
    private static final int WAIT_MAX_MILLIS = 60_000;

    /** The value of a flag counts its changes. The writer goes on with a new flag after a removal or an error. */
    private static final class Flag {
        final String key;
        int sent;
        int acknowledged;
        long acknowledgedMillis;
        boolean isRemoved;

        /** After an error, a copy of a change may take effect at any time. */
        boolean isDoubtful;

        Flag(int number) {
            key = "awaited-flag" + number;
        }
    }

    private final Coverage coverage;
    private final WaitTimes times;

    /** By watcher: the flag that it reads or awaits, or null; and the lowest value that it may know. */
    private final Flag[] flags = new Flag[CLIENTS];

    private final int[] known = new int[CLIENTS];
    private int flagCount;
    private Flag newest = new Flag(flagCount);

    FlagWaits(SimCluster cluster, Random random, Coverage coverage, WaitTimes times) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
        this.times = times;
        pauseMaxMillis = 200;
    }

    @Override
    void begin(int client) {
        if (client != WRITER) {
            read(client, newest);
        } else if (IntStream.range(0, CLIENTS).anyMatch(this::isBehind)) {
            rest(WRITER);
        } else {
            newest.sent++;
            newest.isRemoved = newest.sent > 1 && random.nextInt(REMOVES_ONE_IN) == 0;
            change(newest);
        }
    }

    private boolean isBehind(int watcher) {
        return flags[watcher] != null && known[watcher] < flags[watcher].acknowledged;
    }

    private void change(Flag flag) {
        String command = flag.isRemoved
                ? Draws.pick(random, "delete " + flag.key, "touch " + flag.key + " -1")
                : TextClient.set(flag.key, 0, Integer.toString(flag.sent));
        boolean isPlain = flag.isRemoved || random.nextBoolean();
        String request = isPlain ? command : TextClient.transaction(command + "\r\ndelete beside-" + flag.key);
        connected(WRITER).send(request, answer -> {
            if (!List.of("STORED", "DELETED", "TOUCHED", "NOT_FOUND").contains(answer)) {
                flag.isDoubtful = true;
                reconnect(WRITER, cluster.anyServer(random));
                afterPause(() -> change(flag));
                return;
            }
            flag.acknowledged = flag.sent;
            flag.acknowledgedMillis = cluster.nowMillis();
            newest = flag.isRemoved || flag.isDoubtful ? new Flag(++flagCount) : flag;
            // Sometimes the watchers are idle for longer than a replica keeps a watch.
            cluster.world().after(Draws.pick(random, 0, 0, 0, 0, 300, 300, 1_500, 5_000), () -> rest(WRITER));
        });
    }

    private void read(int watcher, Flag flag) {
        flags[watcher] = flag;
        known[watcher] = flag.acknowledged;
        connected(watcher).send("gets " + flag.key, answer -> {
            List<TextClient.Item> items = TextClient.items(answer);
            if (isStopped() || flag != newest || !answer.endsWith("END") || (items.isEmpty() && flag.isRemoved)) {
                end(watcher);
            } else {
                known[watcher] =
                        items.isEmpty() ? 0 : Integer.parseInt(items.get(0).value());
                await(watcher, flag, items.isEmpty() ? "0" : items.get(0).casId());
            }
        });
    }

    private void await(int watcher, Flag flag, String cas) {
        long millis = Math.min(WAIT_MAX_MILLIS, Draws.pick(random, 0L, 200L, 2 * times.answerMaxMillis()));
        long sentMillis = cluster.nowMillis();
        boolean wasBehind = isBehind(watcher);
        String lines = "wait " + millis + "\r\nchanged " + flag.key + " " + cas;
        TextClient connection =
                random.nextInt(4) == 0 ? reconnect(watcher, cluster.anyServer(random)) : connected(watcher);
        connection.send(TextClient.transaction(lines), answer -> {
            String what = flag.key + " = " + known[watcher] + " gets " + answer + " at server " + servers[watcher];
            if (answer.equals("STORED") && known[watcher] == flag.sent && !flag.isDoubtful) {
                throw cluster.failure("A waiter wakes without a change: " + what);
            }
            if (answer.equals("NOT_STORED") && wasBehind) {
                throw cluster.failure("A waiter misses a change from before its request: " + what);
            }
            if (isBehind(watcher)) {
                times.requireInTime(servers[watcher], Math.max(sentMillis, flag.acknowledgedMillis), what);
            }
            if (answer.equals("STORED") && !wasBehind) {
                coverage.saw(Sight.CHANGE_AWAITED);
            }
            end(watcher);
        });
    }

    private void end(int watcher) {
        flags[watcher] = null;
        rest(watcher);
    }

    /** The watchers leave, because no further change will come. */
    @Override
    public void stop() {
        super.stop();
        IntStream.range(0, CLIENTS)
                .filter(watcher -> flags[watcher] != null)
                .forEach(watcher -> clients[watcher].close());
    }
}
