package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Makes backups while transactions move money between partitions. Each backup must have all of the money. */
@Timeout(240)
@Tag("long")
class BackupOfTransactionsIT {
    private static final int ACCOUNTS = 40;
    private static final int MONEY_EACH = 1_000;
    private static final int CLIENTS = 6;
    private static final int BACKUPS = 4;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** True as soon as the test stops the nodes. From then on, clients may lose their connections. */
    private final AtomicBoolean ending = new AtomicBoolean();

    private final AtomicInteger transfers = new AtomicInteger();

    /** Transfers money between accounts, until the node of the client has ended. */
    private void move(int port) throws IOException {
        try (SocketClient client = new SocketClient(port)) {
            while (true) {
                int from = ThreadLocalRandom.current().nextInt(ACCOUNTS);
                int to = (from + 1 + ThreadLocalRandom.current().nextInt(ACCOUNTS - 1)) % ACCOUNTS;
                String value = change(client, from, -1) + change(client, to, 1);
                if (client.store("append", "ringleader:transaction", value).equals("STORED")) {
                    transfers.incrementAndGet();
                }
            }
        } catch (IOException e) {
            if (!ending.get()) {
                throw e;
            }
        }
    }

    private static String change(SocketClient client, int account, int by) throws IOException {
        String[] found = client.command("gets account" + account).split(" ");
        String money = Integer.toString(Integer.parseInt(client.line()) + by);
        client.line();
        return "cas account" + account + " 0 0 " + money.length() + " " + found[4] + "\r\n" + money + "\r\n";
    }

    private static int moneyIn(Path backup) throws IOException {
        int[] sum = new int[1];
        try (InputStream in = new BufferedInputStream(Files.newInputStream(backup))) {
            BackupReader.read(
                    in, item -> sum[0] += Integer.parseInt(new String(item.value(), StandardCharsets.US_ASCII)));
        }
        return sum[0];
    }

    @Test
    void noMoneyIsLostOrMadeInABackup() throws Exception {
        Path directory = processes.directory();
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        try (SocketClient client = new SocketClient(cluster.node(1).clientPort)) {
            for (int i = 0; i < ACCOUNTS; i++) {
                assertThat(client.set("account" + i, Integer.toString(MONEY_EACH)))
                        .isEqualTo("STORED");
            }
        }
        Workers clients = new Workers();
        for (int i = 0; i < CLIENTS; i++) {
            int port = cluster.nodes.get(i % cluster.nodes.size()).clientPort;
            clients.start(() -> move(port));
        }
        String config = cluster.config();
        for (int i = 0; i < BACKUPS; i++) {
            Path file = directory.resolve(i + ".backup");
            int before = transfers.get();
            processes
                    .ringleader("backup", "--config", config, "--out", file.toString())
                    .with(0);
            Await.until("transfers go on", Duration.ofSeconds(60), () -> transfers.get() > before);
            assertThat(moneyIn(file)).isEqualTo(ACCOUNTS * MONEY_EACH);
        }

        ending.set(true);
        cluster.killAll();
        clients.join();
        Path last = directory.resolve("last.backup");
        String[] data = cluster.nodes.stream().map(node -> node.data.toString()).toArray(String[]::new);
        processes
                .ringleader("backup", "--out", last.toString(), "--data", data[0], data[1], data[2])
                .with(0);
        assertThat(moneyIn(last)).isEqualTo(ACCOUNTS * MONEY_EACH);
    }
}
