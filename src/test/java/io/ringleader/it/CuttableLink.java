package io.ringleader.it;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.BooleanSupplier;

/** Passes connections from one local port to another. A cut link drops bytes silently, and breaks when it is healed. */
final class CuttableLink implements Closeable {
    private final ServerSocket listener;
    private final BooleanSupplier isCut;

    CuttableLink(int port, int targetPort, BooleanSupplier isCut) throws IOException {
        this.isCut = isCut;
        listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        new Thread(() -> acceptUntilClosed(targetPort)).start();
    }

    private void acceptUntilClosed(int targetPort) {
        try {
            while (true) {
                Socket source = listener.accept();
                new Thread(() -> connect(source, targetPort)).start();
            }
        } catch (IOException e) {
            // the test has ended
        }
    }

    private void connect(Socket source, int targetPort) {
        try (source;
                Socket target = new Socket(listener.getInetAddress(), targetPort)) {
            target.setTcpNoDelay(true);
            new Thread(() -> copy(target, source)).start();
            copy(source, target);
        } catch (IOException e) {
            // the target is down
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            byte[] buffer = new byte[8192];
            boolean hasDropped = false;
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                if (isCut.getAsBoolean()) {
                    hasDropped = true;
                } else if (hasDropped) {
                    return;
                } else {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException e) {
            // one side has gone
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
