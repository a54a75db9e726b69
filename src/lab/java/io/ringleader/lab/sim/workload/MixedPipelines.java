package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks that the commands of a pipeline for one key take effect in order, and only once. Each client sends long pipelines of
 * reads and writes for its own keys, so it knows each answer in advance. After an error, the client takes new keys.
 *
 * <p>Some gets also read two shared keys, which another client keeps changing in transactions. So sessions repeat these gets
 * while later writes are in flight.
 */
final class MixedPipelines extends PausingClients<SimCluster> {
    private static final int CLIENTS = 3;
    private static final int CHANGER = 0;
    private static final List<String> SHARED = List.of("mixed.left", "mixed.right");
    private static final int VALUE_MAX_BYTES = 1_000;

    private final Coverage coverage;
    private final int keyCount;
    private final int pipelineMax;
    private final List<Owner> owners = new ArrayList<>();
    private int words;

    MixedPipelines(SimCluster cluster, Random random, Coverage coverage) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
        keyCount = pick(random, 2, 6, 16);
        pipelineMax = pick(random, 4, 12, 30);
        for (int client = 0; client < CLIENTS; client++) {
            owners.add(new Owner());
        }
    }

    @Override
    void begin(int client) {
        if (client == CHANGER) {
            String word = newWord();
            String sets = SHARED.stream()
                    .map(key -> TextClient.set(key, 0, word) + "\r\n")
                    .collect(Collectors.joining());
            connected(client).send(TextClient.transaction(sets), answer -> rest(client));
            return;
        }
        if (owners.get(client).hasFailed) {
            owners.set(client, new Owner());
        }
        Owner owner = owners.get(client);
        TextClient connection = connected(client);
        for (int left = random.nextInt(pipelineMax); left >= 0; left--) {
            owner.sendAny(connection);
        }
        connection.send("mn", answer -> {
            owner.hasFailed |= !answer.equals("MN");
            rest(client);
        });
    }

    private String newWord() {
        return "w" + words++ + ".";
    }

    @Override
    public void verify(int node) {
        TextClient reader = cluster.reader(node);
        for (Owner owner : owners) {
            for (String key : owner.hasFailed ? List.<String>of() : owner.keys) {
                owner.judge("get " + key, reader.ask("get " + key), owner.showsValues(List.of(key)));
            }
        }
        reader.close();
    }

    /** The keys of one client. */
    private final class Owner {
        final List<String> keys;
        /** The values after all commands that were sent. */
        final Map<String, String> values = new HashMap<>();

        boolean hasFailed;

        Owner() {
            String prefix = "mixed." + newWord();
            keys = IntStream.range(0, keyCount).mapToObj(key -> prefix + key).toList();
        }

        void sendAny(TextClient connection) {
            List<String> some = Draws.some(random, keys, pick(random, 1, 1, 2));
            String key = some.get(0);
            String old = values.get(key);
            int choice = random.nextInt(12);
            if (choice < 5 && (old == null || old.length() > VALUE_MAX_BYTES - 100 || choice == 0)) {
                values.put(key, newWord() + "x".repeat(pick(random, 0, 0, 100, VALUE_MAX_BYTES - 200)));
                send(connection, TextClient.set(key, 0, values.get(key)), "STORED"::equals);
            } else if (choice < 5) {
                String word = newWord();
                values.put(key, old + word);
                send(connection, TextClient.store("append", key, 0, word), "STORED"::equals);
            } else if (choice < 7) {
                send(connection, "get " + String.join(" ", some), showsValues(some));
            } else if (choice < 10) {
                send(connection, "get " + String.join(" ", SHARED) + " " + key, showsValues(List.of(key)));
            } else if (choice == 10) {
                send(connection, "gat 0 " + String.join(" ", some), showsValues(some));
            } else {
                values.remove(key);
                send(connection, "delete " + key, (old == null ? "NOT_FOUND" : "DELETED")::equals);
            }
        }

        /** Returns the check of a get of these keys. The shared keys must be both missing, or have the same value. */
        Predicate<String> showsValues(List<String> asked) {
            Map<String, String> expected = new HashMap<>(values);
            expected.keySet().retainAll(asked);
            return answer -> {
                Map<String, String> found = new HashMap<>();
                TextClient.items(answer).forEach(item -> found.put(item.key(), item.value()));
                return SHARED.stream().map(found::remove).distinct().count() == 1 && found.equals(expected);
            };
        }

        private void send(TextClient connection, String command, Predicate<String> isRight) {
            connection.send(command, answer -> judge(command, answer, isRight));
        }

        /** The check Answers judges the errors. */
        void judge(String command, String answer, Predicate<String> isRight) {
            hasFailed |= answer.equals(TextClient.LOST) || answer.contains("SERVER_ERROR");
            if (hasFailed) {
                return;
            }
            if (!isRight.test(answer)) {
                throw cluster.failure(("A pipeline breaks the order of a key: " + command + " is answered " + answer)
                        .replaceAll("x{9,}", "xxx...")
                        .replace("\r\n", " "));
            }
            coverage.saw(Sight.MIXED_PIPELINE);
        }
    }
}
