package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.Arrays;
import java.util.Random;

/**
 * Several clients of one gateway send pipelines at the same moment, so that the gateway merges their runs. Each client
 * increments counters of its own, and knows each answer in advance. This shows a command that is lost or repeated, and a
 * result of another client. Some pipelines also write a key that the clients of a second gateway write.
 */
final class NeighbourPipelines extends PausingClients<SimCluster> {
    private static final int GROUPS = 2;
    private static final int NEIGHBOURS = 6;
    private static final int COMMANDS_MAX = 10;

    private final Neighbour[][] groups = new Neighbour[GROUPS][NEIGHBOURS];
    /** By group: the number of pipelines that are not answered yet. */
    private final int[] unanswered = new int[GROUPS];

    private int lastNumber;

    NeighbourPipelines(SimCluster cluster, Random random) {
        super(cluster, random, GROUPS);
        pauseMaxMillis = 150;
    }

    /** After an error, the values of its counters are unknown, so a new client with new keys takes its place. */
    private final class Neighbour {
        final int number = ++lastNumber;
        final TextClient connection;
        /**
         * By key: the value after all commands that were sent; 0 if the key was not set yet. With so few keys, a client often
         * does not need the slow partition of its neighbour.
         */
        final long[] values = new long[2 + random.nextInt(2)];

        boolean hasFailed;

        Neighbour(int server) {
            connection = cluster.client(server);
        }

        void send(Runnable onAnswered) {
            StringBuilder pipeline = new StringBuilder();
            for (int left = 3 + random.nextInt(COMMANDS_MAX); left > 0; left--) {
                boolean isLast = left == 1;
                int place = random.nextInt(values.length);
                String key = "neighbour" + number + "." + place;
                boolean isShared = random.nextInt(2 * COMMANDS_MAX) == 0;
                boolean isIncr = !isShared && values[place] > 0;
                if (isShared) {
                    pipeline.append(TextClient.set("neighbours", 0, "1"));
                } else if (isIncr) {
                    values[place]++;
                    pipeline.append("incr ").append(key).append(" 1");
                } else {
                    values[place] = 1 + random.nextInt(1_000_000);
                    pipeline.append(TextClient.set(key, 0, Long.toString(values[place])));
                }
                pipeline.append("\r\n");
                String expected = isIncr ? Long.toString(values[place]) : "STORED";
                connection.expect(answer -> {
                    check(key, answer, expected);
                    if (isLast) {
                        onAnswered.run();
                    }
                });
            }
            connection.sendOnly(pipeline.toString());
        }

        /** The check Answers judges the errors. */
        private void check(String key, String answer, String expected) {
            hasFailed |= answer.contains("ERROR") || answer.equals(TextClient.LOST);
            if (!hasFailed && !answer.equals(expected)) {
                throw cluster.failure("A pipeline gets " + answer + " for " + key + " instead of " + expected);
            }
        }

        boolean isUsable() {
            return !hasFailed && !connection.isClosed();
        }
    }

    @Override
    void begin(int group) {
        Neighbour[] neighbours = groups[group];
        if (!Arrays.stream(neighbours).allMatch(each -> each != null && each.isUsable())) {
            int server = cluster.anyServer(random);
            for (int i = 0; i < NEIGHBOURS; i++) {
                if (neighbours[i] != null) {
                    neighbours[i].connection.close();
                }
                neighbours[i] = new Neighbour(server);
            }
        }
        unanswered[group] = NEIGHBOURS;
        for (Neighbour neighbour : neighbours) {
            neighbour.send(() -> {
                if (--unanswered[group] == 0) {
                    rest(group);
                }
            });
        }
    }
}
