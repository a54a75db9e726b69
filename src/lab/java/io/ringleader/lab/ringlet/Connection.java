package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Serves one client, one step at a time: the next step begins when the last reply is sent. So acknowledged commands take
 * effect in the client's order, and a connection holds little more than one command and one reply. If a client sends faster
 * than that, or reads no replies, the connection stops reading, and TCP makes the client wait (backpressure).
 */
final class Connection {
    private static final int READ_BYTES = 8 * 1024;

    private final SelectionKey selectionKey;
    private final SocketChannel channel;
    private final Router router;
    private final Executor loop;

    private final Parser parser = new Parser();
    private final Queue<Step> steps = new ArrayDeque<>();
    private ByteBuffer output = ByteBuffer.allocate(0);
    private boolean isExecuting;

    Connection(SelectionKey selectionKey, Router router, Executor loop) {
        this.selectionKey = selectionKey;
        this.channel = (SocketChannel) selectionKey.channel();
        this.router = router;
        this.loop = loop;
    }

    /** Does all that is possible without waiting. The loop calls this when the socket is ready, or a reply has come. */
    void proceed() {
        try {
            if (selectionKey.interestOps() == SelectionKey.OP_READ) {
                receive();
            }
            while (channel.isOpen() && !isExecuting && flush() && findStep()) {
                begin(steps.remove());
            }
            if (channel.isOpen()) {
                selectionKey.interestOps(awaitedEvent());
            }
        } catch (IOException _) {
            close(); // the client has gone
        }
    }

    private int awaitedEvent() {
        if (isExecuting) {
            return 0; // the reply comes as a task of the loop, not from the socket
        }
        return output.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    }

    private void receive() throws IOException {
        ByteBuffer received = ByteBuffer.allocate(READ_BYTES);
        if (channel.read(received) < 0) {
            close();
        }
        parser.add(ISO_8859_1.decode(received.flip()));
    }

    /** Returns whether the socket has taken the whole output. */
    private boolean flush() throws IOException {
        channel.write(output);
        return !output.hasRemaining();
    }

    /** Returns false if the next step needs more input. */
    private boolean findStep() {
        if (steps.isEmpty()) {
            steps.addAll(parser.takeCommand());
        }
        return !steps.isEmpty();
    }

    private void begin(Step step) {
        switch (step) {
            case Step.Execute execute -> {
                isExecuting = true;
                router.execute(execute.command()).thenAccept(text -> loop.execute(() -> onExecuted(text, execute)));
            }
            case Step.Reply(String text, boolean noreply) -> reply(text, noreply);
            case Step.Close _ -> close();
        }
    }

    private void onExecuted(String text, Step.Execute step) {
        isExecuting = false;
        reply(text, step.noreply());
        proceed();
    }

    private void reply(String text, boolean noreply) {
        boolean isError =
                text.startsWith("ERROR") || text.startsWith("CLIENT_ERROR") || text.startsWith("SERVER_ERROR");
        if (isError) {
            steps.removeIf(step -> !(step instanceof Step.Close)); // an error ends a get of several keys
        }
        if (isError && noreply) {
            // The client expects no reply, so it would take this error for the reply to its next command.
            Ringlet.log("A command with noreply has failed: " + text);
        }
        if (!noreply && !text.isEmpty()) {
            output = ISO_8859_1.encode(text + "\r\n");
        }
    }

    private void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // The socket is released even so.
        }
    }
}
