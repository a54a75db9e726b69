package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.workload.ClientRequest.Form;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * One connection of a client. It sends requests, and finds the request to which each answer belongs, although quiet
 * commands may have no answer. When the connection ends, it reports every request that has no answer yet.
 */
final class Conversation implements ConnectionHandler {
    /** Receives the answers. */
    interface Listener {
        /**
         * Called when a request was answered, or when it is certain that no answer will come.
         *
         * @param heard the outcome of each operation of the request
         */
        void answered(Sent sent, List<Heard> heard);

        /** Called for each piece of an answer, before {@link #answered}. */
        default void arrived(Piece piece) {}

        /** Called if the connection ends although the client has not closed it. */
        default void lost() {}
    }

    private final Dialect dialect;
    private final Listener listener;
    private final StringBuilder input = new StringBuilder();
    private final ArrayDeque<Sent> waiting = new ArrayDeque<>();
    private final List<Piece> pieces = new ArrayList<>();
    /**
     * Whether a quiet command has failed since the last complete answer. The error does not say which command has
     * failed. So all quiet commands before the next answer have an unknown outcome.
     */
    private boolean troubled;

    private Connection connection;
    private boolean leaving;
    private boolean closed;

    Conversation(Dialect dialect, Listener listener) {
        this.dialect = dialect;
        this.listener = listener;
    }

    boolean isOpen() {
        return connection != null && !leaving && !closed;
    }

    boolean isClosed() {
        return closed;
    }

    Collection<Sent> waiting() {
        return waiting;
    }

    /** Sends all requests at once. The connection must be open. */
    void send(List<Sent> burst) {
        StringBuilder bytes = new StringBuilder();
        for (Sent sent : burst) {
            bytes.append(sent.request().bytes());
            if (sent.request().form() != Form.NEVER) {
                waiting.add(sent);
            }
        }
        sendBytes(bytes.toString());
    }

    void sendBytes(String latin1) {
        byte[] bytes = latin1.getBytes(StandardCharsets.ISO_8859_1);
        connection.write(bytes, 0, bytes.length);
    }

    /**
     * Closes the connection in good order: the node carries out all sent commands, but the client ignores the answers.
     */
    void leave() {
        if (isOpen()) {
            leaving = true;
            connection.closeAfterOutput();
        }
    }

    void breakOff() {
        if (isOpen()) {
            leaving = true;
            connection.close("the client has had enough");
        }
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
    }

    @Override
    public int onBytes(ByteBuffer in) {
        input.append(StandardCharsets.ISO_8859_1.decode(in));
        for (Piece piece = dialect.take(input); piece != null; piece = dialect.take(input)) {
            listener.arrived(piece);
            arrived(piece);
        }
        return 0;
    }

    private void arrived(Piece piece) {
        if (piece.head().equals("SERVER_ERROR too many open connections")) {
            return; // the node closes the connection next, which ends all requests
        }
        Sent head = waiting.peek();
        while (head != null && !dialect.answers(piece, head.request())) {
            if (isErrorOfSome(piece, head.request())) {
                troubled = true;
                return;
            }
            if (!head.request().quiet()) {
                throw Dialect.senseless(piece, head.request());
            }
            waiting.poll();
            Heard silence = troubled ? Heard.UNKNOWN : TextDialect.silence(head.request());
            listener.answered(head, List.of(silence));
            head = waiting.peek();
        }
        if (head == null) {
            throw new SimulationFailure("A client asks nothing and is answered \"" + piece.head() + "\".");
        }
        pieces.add(piece);
        if (!piece.isValue()) {
            waiting.poll();
            List<Piece> whole = List.copyOf(pieces);
            pieces.clear();
            troubled = false;
            listener.answered(head, dialect.read(head.request(), whole));
        }
    }

    /**
     * Returns whether the piece is an error that belongs to this quiet command or to a later command. An error of the
     * text protocol has no opaque, so the client cannot know to which command it belongs.
     */
    private static boolean isErrorOfSome(Piece piece, ClientRequest request) {
        return piece.opaque() == null && !piece.isNothing() && request.quiet();
    }

    @Override
    public void onOutputDrained() {
        // Nothing to do, because the client does not wait until its output was sent.
    }

    @Override
    public void onClosed(String reason) {
        closed = true;
        if (!leaving) {
            listener.lost();
        }
        while (!waiting.isEmpty()) {
            Sent sent = waiting.poll();
            listener.answered(
                    sent,
                    Collections.nCopies(sent.operations().length, sent.request().lost()));
        }
    }
}
