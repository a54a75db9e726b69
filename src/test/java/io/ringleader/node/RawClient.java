package io.ringleader.node;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A client of a {@link OneThreadCluster} that collects all received text, for answers without a fixed form. */
public final class RawClient implements ConnectionHandler {
    private final StringBuilder received = new StringBuilder();
    private String unsent;
    private Connection connection;
    private boolean closed;

    /** Connects, and sends this text. */
    public RawClient(OneThreadCluster cluster, int node, String first) {
        unsent = first;
        cluster.connect(node, this);
    }

    public RawClient(SimProxy proxy, String first) {
        unsent = first;
        proxy.connect(this);
    }

    public void says(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        connection.write(bytes, 0, bytes.length);
    }

    public void setReading(boolean on) {
        connection.setReading(on);
    }

    /** All text that was received. */
    public String text() {
        return received.toString();
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        says(unsent);
    }

    @Override
    public int onBytes(ByteBuffer in) {
        received.append(StandardCharsets.ISO_8859_1.decode(in));
        return 0;
    }

    @Override
    public void onOutputDrained() {
        // This client writes so little that the connection is never full.
    }

    @Override
    public void onClosed(String reason) {
        closed = true;
    }
}
