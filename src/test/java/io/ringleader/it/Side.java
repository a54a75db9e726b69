package io.ringleader.it;

import io.ringleader.it.CommandScript.Ending;
import io.ringleader.it.CommandScript.Packet;
import io.ringleader.lab.common.SocketClient;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends a script to memcached or to Ringleader, and reads the answers. Remembers the CAS ids of the answers. If there
 * are several ports, the packets go to them in turn. This class is not thread-safe.
 */
final class Side implements Closeable {

    /** A CAS id that no item has. It is used for a key without a known CAS id. */
    private static final String NO_CAS = "18446744073709551000";

    private record Line(int port, Dialect dialect) {}

    private final List<Integer> ports;
    private final Set<Ending> closing;
    private final Map<Line, SocketClient> clients = new HashMap<>();
    /**
     * Second connections to the same servers. When a server answers on the second connection, it has read everything
     * that was sent on the first one.
     */
    private final Map<Line, SocketClient> witnesses = new HashMap<>();

    private final Map<String, String> casByKey = new HashMap<>();

    private Side(List<Integer> ports, Set<Ending> closing) {
        this.ports = ports;
        this.closing = closing;
    }

    static Side ofMemcached(int port) {
        return new Side(List.of(port), EnumSet.of(Ending.CLOSED, Ending.REFUSED));
    }

    static Side ofRingleader(List<Integer> ports) {
        return new Side(ports, EnumSet.of(Ending.CLOSED));
    }

    private SocketClient open(Map<Line, SocketClient> connections, Line line) throws IOException {
        SocketClient client = connections.get(line);
        if (client == null) {
            client = new SocketClient(line.port);
            connections.put(line, client);
        }
        return client;
    }

    private boolean isMemcached() {
        return closing.contains(Ending.REFUSED);
    }

    private Line line(int packetNumber, Packet packet) {
        return new Line(ports.get(packetNumber % ports.size()), Dialect.of(packet));
    }

    void send(int packetNumber, Packet packet) throws IOException {
        Line line = line(packetNumber, packet);
        SocketClient client = open(clients, line);
        if (isMemcached() && line.dialect == Dialect.TEXT) {
            // memcached may give the first store an old CAS id: see Difference.CAS_IDS_GROW
            client.set("~~", "");
        }
        ByteArrayOutputStream pending = new ByteArrayOutputStream();
        for (String command : packet.commands()) {
            List<byte[]> parts = CommandScript.parts(command, key -> casByKey.getOrDefault(key, NO_CAS));
            for (int i = 0; i < parts.size(); i++) {
                if (i > 0) {
                    client.send(pending.toByteArray());
                    pending.reset();
                    open(witnesses, new Line(line.port, Dialect.TEXT)).command("version");
                }
                pending.writeBytes(parts.get(i));
            }
        }
        client.send(pending.toByteArray());
        if (!closing.contains(packet.ending())) {
            client.send(line.dialect.last(packet));
        }
    }

    List<Answer> receive(int packetNumber, Packet packet) throws IOException {
        Line line = line(packetNumber, packet);
        List<Answer> answers =
                closing.contains(packet.ending()) ? readToEnd(line) : line.dialect.readToLast(open(clients, line));
        answers.forEach(answer -> answer.toldCas().ifPresent(told -> casByKey.put(told.key(), told.cas())));
        return answers;
    }

    private List<Answer> readToEnd(Line line) throws IOException {
        List<Answer> answers = new ArrayList<>();
        try (SocketClient client = clients.remove(line)) {
            while (true) {
                answers.add(line.dialect.read(client));
            }
        } catch (EOFException | SocketException e) {
            // the connection is reset if the server closes it before it has read everything
            answers.add(Answer.CLOSED);
        } catch (SocketTimeoutException e) {
            answers.add(new Answer("(the connection stays open)", null));
        }
        return answers;
    }

    @Override
    public void close() throws IOException {
        for (SocketClient client : clients.values()) {
            client.close();
        }
        for (SocketClient witness : witnesses.values()) {
            witness.close();
        }
    }
}
