package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Coordination;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.protocol.ReplyLine;
import io.ringleader.lab.sim.TextClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.UUID;

/** A client that waits in Ringleader. A watcher sends {@code changed} and {@code gets} as a pipeline. */
final class RingleaderCoordination implements Coordination {
    private static final String WAIT = "wait 10000\r\n";
    private static final int LOCK_SECONDS = 60;

    private final SocketClient client;
    private final boolean fences;
    private String watched;

    /** Of the item that this client has read last. */
    private long casId;

    /** @param fences whether locks work as in docs/locks.md: with a name, a read of the token, and a checked release */
    RingleaderCoordination(InetSocketAddress server, Duration patience, boolean fences) throws IOException {
        this.fences = fences;
        client = new SocketClient(server, patience);
    }

    @Override
    public void set(String key, String value) throws IOException {
        expect("STORED", client.set(key, value));
    }

    @Override
    public void watch(String key) throws IOException {
        watched = key;
        read(key);
    }

    @Override
    public void awaitChange() throws IOException {
        String request = TextClient.transaction(WAIT + "changed " + watched + " " + casId);
        expect("STORED", client.command(request + "\r\ngets " + watched));
    }

    @Override
    public String newValue() throws IOException {
        ReplyLine line = client.reply();
        if (!line.isItem()) {
            throw new IOException("The answer to gets is \"" + line.text() + "\".");
        }
        casId = line.cas().orElseThrow();
        String value = client.blockOf(line);
        expect("END", client.line());
        return value;
    }

    private String read(String key) throws IOException {
        client.send("gets " + key + "\r\n");
        return newValue();
    }

    @Override
    public void lock(String name) throws IOException {
        String me = UUID.randomUUID().toString();
        String once = fences ? "once acquire:" + me + " 600\r\n" : "";
        transact(WAIT + once + TextClient.store("add", name, LOCK_SECONDS, me));
        if (fences) {
            expect(me, read(name));
        }
    }

    @Override
    public void unlock(String name) throws IOException {
        if (fences) {
            transact("check " + name + " " + casId + "\r\ndelete " + name);
        } else {
            expect("DELETED", client.command("delete " + name));
        }
    }

    private void transact(String commands) throws IOException {
        expect("STORED", client.command(TextClient.transaction(commands)));
    }

    private static void expect(String expected, String answer) throws IOException {
        if (!answer.equals(expected)) {
            throw new IOException("The answer is \"" + answer + "\" instead of " + expected + ".");
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
