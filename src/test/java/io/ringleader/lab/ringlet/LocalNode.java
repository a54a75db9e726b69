package io.ringleader.lab.ringlet;

import io.ringleader.it.Ports;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.FutureTask;

/** The real client loop and router, on a thread of the test. */
final class LocalNode implements AutoCloseable {
    final int port = Ports.free();
    private final FutureTask<Void> running;

    LocalNode(Router.Network network) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        ClientLoop loop = new ClientLoop(address, LocalPartitions.router(network));
        running = new FutureTask<>(() -> {
            try {
                loop.run();
                return null;
            } catch (IOException | RuntimeException e) {
                e.printStackTrace();
                throw e;
            }
        });
        new Thread(running, "ringlet-clients").start();
    }

    /** Sends the input and "quit" on a new connection, and returns all replies. In both texts, "\n" stands for CR LF. */
    String talk(String input) throws IOException {
        try (SocketClient client = new SocketClient(port)) {
            client.send((input + "quit\n").replace("\n", "\r\n"));
            return client.rest().replace("\r\n", "\n");
        }
    }

    @Override
    public void close() {
        running.cancel(true);
    }
}
