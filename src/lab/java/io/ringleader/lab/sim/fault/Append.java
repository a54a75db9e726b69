package io.ringleader.lab.sim.fault;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * One {@code append} on a connection of its own, in any of the three protocols. Fails the run if the answer is not one
 * of that protocol.
 */
final class Append implements ConnectionHandler {
    enum Protocol {
        TEXT,
        META,
        BINARY
    }

    private static final int HEADER_BYTES = 24;
    private static final byte REQUEST = (byte) 0x80;
    private static final byte RESPONSE = (byte) 0x81;
    private static final byte OPCODE = 0x0e;
    private static final int KEY_LENGTH_AT = 2;
    private static final int STATUS_AT = 6;
    private static final int BODY_LENGTH_AT = 8;

    private final Protocol protocol;
    private final byte[] request;
    private final Consumer<String> answer;
    private Connection connection;
    private boolean isAnswered;

    private Append(Protocol protocol, byte[] request, Consumer<String> answer) {
        this.protocol = protocol;
        this.request = request;
        this.answer = answer;
    }

    /** @param answer gets {@code STORED} if the command has succeeded, otherwise the error */
    static void send(
            SimCluster cluster, int node, Protocol protocol, String key, byte[] value, Consumer<String> answer) {
        String text = new String(value, ISO_8859_1);
        String request = switch (protocol) {
            case TEXT -> TextClient.store("append", key, 0, text) + "\r\n";
            case META -> "ms " + key + " " + value.length + " MA\r\n" + text + "\r\n";
            case BINARY -> header(key.length(), value.length) + key + text;
        };
        cluster.connect(node, new Append(protocol, request.getBytes(ISO_8859_1), answer));
    }

    private static String header(int keyBytes, int valueBytes) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put(REQUEST).put(OPCODE);
        header.putShort(KEY_LENGTH_AT, (short) keyBytes).putInt(BODY_LENGTH_AT, keyBytes + valueBytes);
        return new String(header.array(), ISO_8859_1);
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        connection.write(request, 0, request.length);
    }

    @Override
    public int onBytes(ByteBuffer in) {
        ByteBuffer bytes = in.slice();
        String text = ISO_8859_1.decode(in.slice()).toString();
        if (protocol == Protocol.BINARY) {
            require(bytes.get(0) == RESPONSE, text);
            if (text.length() >= HEADER_BYTES && text.length() >= HEADER_BYTES + bytes.getInt(BODY_LENGTH_AT)) {
                end(bytes.getShort(STATUS_AT) == 0 ? "STORED" : "error " + text.substring(HEADER_BYTES));
            }
        } else if (text.endsWith("\r\n")) {
            boolean isStored = text.equals(protocol == Protocol.TEXT ? "STORED\r\n" : "HD\r\n");
            require(isStored || text.startsWith("SERVER_ERROR ") || text.startsWith("CLIENT_ERROR "), text);
            end(isStored ? "STORED" : text.strip());
        }
        return 0;
    }

    private void require(boolean isRight, String text) {
        if (!isRight) {
            throw new SimulationFailure("An operator uses the protocol " + protocol + ", and is answered " + text);
        }
    }

    private void end(String text) {
        if (!isAnswered) {
            isAnswered = true;
            if (connection != null) {
                connection.close("the operator is done");
            }
            answer.accept(text);
        }
    }

    @Override
    public void onOutputDrained() {
        // The operator sends only one command.
    }

    @Override
    public void onClosed(String reason) {
        end(TextClient.LOST);
    }
}
