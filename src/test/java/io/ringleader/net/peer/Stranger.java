package io.ringleader.net.peer;

import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;

/** The other end of a connection to a peer port. It sends a greeting, and ignores what it receives. */
class Stranger implements ConnectionHandler {
    private final byte[] greeting;
    private Connection connection;

    /** Why the connection has ended, or null while it is open. */
    String closed;

    Stranger(byte[] greeting) {
        this.greeting = greeting;
    }

    final void send(byte[] bytes) {
        connection.write(bytes, 0, bytes.length);
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        send(greeting);
    }

    @Override
    public int onBytes(ByteBuffer in) {
        in.position(in.limit());
        return 0;
    }

    @Override
    public void onOutputDrained() {}

    @Override
    public void onClosed(String reason) {
        closed = reason;
    }

    /** A stranger that has dialled, and answers the handshake like a node. */
    static final class Dialler extends Stranger {
        private final Handshake handshake;

        /** Why the handshake was refused, or null. */
        String refusal;

        /** What this stranger sends after a successful handshake. */
        byte[] afterwards = {};

        Dialler(Handshake handshake) {
            super(handshake.opening());
            this.handshake = handshake;
        }

        @Override
        public int onBytes(ByteBuffer in) {
            Handshake.Outcome outcome = handshake.receive(in);
            if (outcome instanceof Handshake.Reply reply) {
                send(reply.bytes());
            } else if (outcome instanceof Handshake.Done) {
                send(afterwards);
            } else if (outcome instanceof Handshake.Refused refused) {
                refusal = refused.reason();
            }
            return outcome instanceof Handshake.NeedBytes need ? need.bytes() : 0;
        }
    }
}
