package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Relays;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica 1 sends frames to replica 2, over real sockets. */
@Timeout(120)
class TransportTest implements Transport.Receiver {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int LONG_SILENCE_MILLIS = 100_000;
    private static final Frame PROBE = new Frame.Probe(1, 2);

    private final InetSocketAddress second = new InetSocketAddress(HOST, Ports.free());
    private final List<Transport> started = new ArrayList<>();
    private final List<Frame> received = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Supplier<InetSocketAddress> lookup = () -> second;

    @RegisterExtension
    final Warnings warnings = new Warnings(Sender.class);

    @Override
    public void onFrame(Frame frame, int bytes) {
        received.add(frame);
    }

    @Override
    public void onConnected(long replica) {
        connections.incrementAndGet();
    }

    @AfterEach
    void closeAll() throws IOException {
        for (Transport transport : started) {
            transport.close();
        }
    }

    private Transport start(long id, int silenceMillis) throws IOException {
        InetSocketAddress own = id == 2 ? second : new InetSocketAddress(HOST, 0);
        Transport transport = new Transport(id, to -> to == id ? own : lookup.get(), new Threads(id), silenceMillis);
        started.add(transport);
        transport.start(this);
        return transport;
    }

    private ServerSocket listenAsReplica2() throws IOException {
        ServerSocket listener = new ServerSocket(0, 0, HOST);
        lookup = () -> new InetSocketAddress(HOST, listener.getLocalPort());
        return listener;
    }

    private void assertAFrameArrivesFrom(Transport sender) {
        Await.until("a frame arrives", LIMIT, () -> {
            sender.send(PROBE);
            return received.contains(PROBE);
        });
    }

    /** The large frame fills the buffers of TCP, so that the sender waits in a write. */
    @ParameterizedTest
    @ValueSource(ints = {0, 15 << 20})
    void aReplicaIsReachedAtItsNewAddressWhileItsOldAddressIsSilent(int bytes) throws IOException {
        start(2, LONG_SILENCE_MILLIS);
        Transport sender = start(1, 200);
        try (ServerSocket old = listenAsReplica2()) {
            sender.send(new Frame.Forward(1, 2, 0, new byte[bytes]));
            try (Socket silent = old.accept()) {
                silent.getOutputStream().write(Frame.VERSION);
                lookup = () -> second;
                assertAFrameArrivesFrom(sender);
            }
        }
    }

    /** The frame needs twice as long as a connection may be silent. */
    @Test
    @Tag("slow")
    void aLongFrameOnASlowLinkKeepsItsConnection() throws IOException {
        start(2, 2_000);
        Transport sender = start(1, 2_000);
        try (Relays relay = new Relays()) {
            InetSocketAddress relayed = relay.add(new InetSocketAddress(HOST, 0), second);
            lookup = () -> relayed;
            relay.limitTo(2_000_000);
            sender.send(new Frame.Forward(1, 2, 0, new byte[1_000_000]));
            sender.send(PROBE);

            Await.until("both frames arrive", LIMIT, () -> received.size() == 2);
            assertThat(connections).hasValue(1);
            assertThat(sender.canForwardTo(2)).isTrue();
        }
    }

    @Test
    void aFailedLookupOfAnAddressIsRepeated() throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        lookup = () -> {
            if (lookups.incrementAndGet() <= 2) {
                throw new IllegalStateException("The service registry is down.");
            }
            return second;
        };
        start(2, LONG_SILENCE_MILLIS);

        assertAFrameArrivesFrom(start(1, LONG_SILENCE_MILLIS));
        assertThat(warnings.lines).singleElement().asString().contains("Replica 1 cannot get the address of replica 2");
    }

    @Tag("check")
    @Test
    void eachOutageLogsOneWarningWithTheAddress() throws IOException {
        Transport sender = start(1, 500);
        awaitWarnings(sender, 1);
        failToConnect(sender, 5);
        assertThat(warnings.lines)
                .singleElement()
                .asString()
                .startsWith("WARNING Replica 1 cannot reach replica 2 at " + second + ": ");

        Transport receiver = start(2, LONG_SILENCE_MILLIS);
        Await.until("the outage ends", LIMIT, () -> {
            sender.send(PROBE);
            return sender.canForwardTo(2);
        });
        receiver.close();
        awaitWarnings(sender, 2);
    }

    @Test
    void aPortAtWhichNoReplicaAnswersLogsAWarning() throws IOException {
        try (ServerSocket foreign = listenAsReplica2()) {
            awaitWarnings(start(1, 200), 1);
            assertThat(warnings.lines.get(0)).contains(":" + foreign.getLocalPort() + ": no replica");
        }
    }

    @Test
    void aReplicaThatStartsALittleLaterCausesNoWarning() throws IOException {
        Transport sender = start(1, LONG_SILENCE_MILLIS);
        failToConnect(sender, 5);
        start(2, LONG_SILENCE_MILLIS);
        assertAFrameArrivesFrom(sender);

        assertThat(warnings.lines).isEmpty();
    }

    private void awaitWarnings(Transport sender, int count) {
        Await.until("a warning is logged", LIMIT, () -> {
            sender.send(PROBE);
            return warnings.lines.size() == count;
        });
    }

    private void failToConnect(Transport sender, int attempts) {
        AtomicInteger lookups = new AtomicInteger();
        lookup = () -> {
            lookups.incrementAndGet();
            return second;
        };
        Await.until("the attempts have failed", LIMIT, () -> {
            sender.send(PROBE);
            return lookups.get() > attempts;
        });
    }

    @Test
    void pingsAndForwardingBeginWithASignOfLifeAndEndWithTheConnection() throws IOException {
        Transport sender = start(1, LONG_SILENCE_MILLIS);
        try (ServerSocket listener = listenAsReplica2()) {
            sender.send(PROBE);
            try (Socket socket = listener.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                assertThat(in.readNBytes(in.readInt())).isEqualTo(PROBE.encode());
                assertThat(sender.canForwardTo(2)).isFalse();

                socket.getOutputStream().write(Frame.VERSION);
                Await.until("forwarding begins", LIMIT, () -> sender.canForwardTo(2));
                sender.send(PROBE);
                assertThat(in.readNBytes(in.readInt())).isEqualTo(PROBE.encode());
                assertThat(in.readInt()).isEqualTo(-1);
            }
            Await.until("forwarding ends", LIMIT, () -> !sender.canForwardTo(2));
        }
    }

    @Test
    void aReceiverAnswersOnlyTheFirstFrameAndPings() throws IOException {
        start(2, LONG_SILENCE_MILLIS);
        try (Socket socket = new Socket(HOST, second.getPort())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            for (int length : new int[] {0, 0, -1, 0, 0, -1, 0}) {
                out.writeInt(length);
            }
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes()).containsExactly(2, 2, 2);
        }
    }
}
