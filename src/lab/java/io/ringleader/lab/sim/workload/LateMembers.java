package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lets a gateway merge the runs of two clients, and stalls the stores until only the time of the older member is up. The
 * younger member must get its own results. Each client increments a counter of its own, and so knows each answer in advance.
 */
public final class LateMembers {
    public static final String REACHED = Coverage.MARK + "a member of a merged run follows a member whose time is up";

    /** The younger member arrives this much later. A gateway gathers members for at least 50 ms. */
    private static final int YOUNGER_MILLIS = 42;

    private static final int INCREMENTS = 4;

    private final SimCluster cluster;
    private final Random random;

    /** The cluster must be at rest, and have several partitions. Each store must have its own thread, and no flush may be planned. */
    public LateMembers(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    private final class Member {
        final TextClient connection;
        final String key;
        long value;
        boolean hasFailed;

        Member(int server, int partition, int number) {
            connection = cluster.client(server);
            key = Stream.iterate(0, suffix -> suffix + 1)
                    .map(suffix -> "member" + number + "." + suffix)
                    .filter(each -> cluster.partitionOf(each) == partition)
                    .findFirst()
                    .orElseThrow();
            value = 1_000L * number;
            hasFailed = !connection
                    .ask(TextClient.set(key, 0, Long.toString(value)))
                    .equals("STORED");
        }

        /** Sends a pipeline that becomes a run, because its writes and reads alternate. */
        void send() {
            StringBuilder pipeline = new StringBuilder();
            for (int i = 0; i < INCREMENTS; i++) {
                String expected = Long.toString(++value);
                pipeline.append("incr " + key + " 1\r\nget " + key + "\r\n");
                connection.expect(answer -> check(answer, expected));
                connection.expect(answer -> {});
            }
            connection.sendOnly(pipeline.toString());
        }

        /** The check Answers judges the errors. */
        private void check(String answer, String expected) {
            hasFailed |= answer.contains("ERROR") || answer.equals(TextClient.LOST);
            if (!hasFailed && !answer.equals(expected)) {
                throw cluster.failure("A pipeline gets " + answer + " for " + key + " instead of " + expected);
            }
        }
    }

    /** A first run in another partition makes the two members wait, so that they begin together. */
    public void run(int server) {
        List<Integer> partitions = Draws.some(
                random,
                IntStream.range(0, cluster.config().partitions()).boxed().toList(),
                2);
        Member first = new Member(server, partitions.get(0), 1);
        Member older = new Member(server, partitions.get(1), 2);
        Member younger = new Member(server, partitions.get(1), 3);
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        long stallMillis = timeoutMillis + random.nextInt(15, 35);
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "store", stallMillis));
        first.send();
        cluster.runMillis(3);
        older.send();
        cluster.runMillis(YOUNGER_MILLIS);
        younger.send();
        List<Member> all = List.of(first, older, younger);
        cluster.runUntil(
                () -> all.stream().allMatch(each -> each.connection.waiting() == 0),
                4 * INCREMENTS * timeoutMillis,
                "the members of a merged run are answered");
        all.forEach(each -> each.connection.close());
    }
}
