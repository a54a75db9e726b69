package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Clients that read several keys with quiet meta commands, in the way of client libraries such as Dalli: an error
 * counts as the end of all answers, and the client goes on to use the connection. Each value must belong to a key that
 * the client has asked for last.
 */
final class QuietReads extends PausingClients<SimCluster> {
    private static final int CLIENTS = 2;
    private static final int KEYS = 12;
    private static final int KEYS_AT_ONCE = 4;
    private static final String KEY = "library";

    QuietReads(SimCluster cluster, Random random) {
        super(cluster, random, CLIENTS);
    }

    @Override
    void begin(int client) {
        if (clients[client] != null && !clients[client].unasked().isEmpty()) {
            throw cluster.failure("After the end of all answers, a client gets " + clients[client].unasked()
                    + ", which it will take for the answer to its next command");
        }
        connected(client);
        if (random.nextInt(4) == 0) {
            String key = KEY + random.nextInt(KEYS);
            clients[client].send(TextClient.set(key, 0, "of " + key), answer -> rest(client));
            return;
        }
        List<String> asked = new ArrayList<>();
        int first = random.nextInt(KEYS);
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < 1 + random.nextInt(KEYS_AT_ONCE); i++) {
            asked.add(KEY + (first + i) % KEYS);
            commands.append("mg ").append(asked.get(i)).append(" v k q\r\n");
        }
        clients[client].sendOnly(commands + "mn\r\n");
        listen(client, asked);
    }

    private void listen(int client, List<String> asked) {
        clients[client].expect(answer -> {
            if (!answer.startsWith("VA ")) {
                rest(client); // this is MN or an error
                return;
            }
            String key = answer.substring(answer.indexOf(" k") + 2, answer.indexOf("\r\n"));
            if (!asked.contains(key)) {
                throw cluster.failure("A client asks for " + asked + " and is answered " + answer);
            }
            listen(client, asked);
        });
    }
}
