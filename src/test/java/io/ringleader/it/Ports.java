package io.ringleader.it;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds free ports. They are below the range that the kernel uses for outgoing connections. Otherwise such a connection
 * could take the port of a node that is down for a while.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int LAST = 31_000;
    private static final int TRIES = 1_000;
    private static final Random RANDOM = new Random();
    /**
     * The ports of the three nodes whose data earlier releases have written. The nodes know each other by these ports,
     * so no other test uses them.
     */
    static final List<Integer> EARLIER_CLIENTS = List.of(27_601, 27_602, 27_603);

    static final List<Integer> EARLIER_PEERS = List.of(27_611, 27_612, 27_613);

    private static final Set<Integer> GIVEN = new HashSet<>();

    static {
        GIVEN.addAll(EARLIER_CLIENTS);
        GIVEN.addAll(EARLIER_PEERS);
    }

    private Ports() {}

    public static int free() {
        return freeRow(1, 0);
    }

    /**
     * Returns the first of {@code count} free ports in a row. The ports that are higher by one, two and three times
     * {@code offset} are free as well.
     */
    public static synchronized int freeRow(int count, int offset) {
        for (int attempt = 0; attempt < TRIES; attempt++) {
            int first = FIRST + RANDOM.nextInt(LAST - FIRST - count - 3 * offset);
            boolean free = true;
            for (int port = first; port < first + count && free; port++) {
                free = isFree(port) && isFree(port + offset) && isFree(port + 2 * offset) && isFree(port + 3 * offset);
            }
            if (free) {
                for (int port = first; port < first + count; port++) {
                    GIVEN.add(port);
                    GIVEN.add(port + offset);
                    GIVEN.add(port + 2 * offset);
                    GIVEN.add(port + 3 * offset);
                }
                return first;
            }
        }
        throw new IllegalStateException("No " + count + " free ports in a row between " + FIRST + " and " + LAST
                + " were found in " + TRIES + " tries.");
    }

    /**
     * Waits until the ports of the earlier cluster are free. Another run of the tests on this machine may use them for
     * a while.
     */
    static void awaitEarlierCluster() {
        Await.until(
                "the ports " + EARLIER_CLIENTS + " and " + EARLIER_PEERS + " are free",
                Duration.ofSeconds(120),
                () -> Stream.concat(EARLIER_CLIENTS.stream(), EARLIER_PEERS.stream())
                        .allMatch(Ports::canBind));
    }

    private static boolean isFree(int port) {
        return !GIVEN.contains(port) && canBind(port);
    }

    private static boolean canBind(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
