package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.loop.Clock;
import io.ringleader.loop.SystemClock;
import io.ringleader.node.status.NodeFacts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real HTTP ports of simulated nodes. */
@Timeout(60)
class HttpPortTest {
    private static final HttpCluster CLUSTER = new HttpCluster(1);

    /** Shorter than the time after which the port closes stuck connections by itself. */
    private static final Duration SOON = Duration.ofSeconds(20);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong tasks = new AtomicLong();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final List<NodeConfig> nodes = new ArrayList<>();
    private final Map<Integer, HttpPort> ports = new ConcurrentHashMap<>();
    /** For each node, what happens when its HTTP port asks for the state of the node. */
    private final Map<Integer, Consumer<Consumer<NodeFacts>>> inspections = new ConcurrentHashMap<>();

    private final Map<Integer, BiConsumer<Long, String>> raftListeners = new ConcurrentHashMap<>();
    private final CountDownLatch nobodyListens = new CountDownLatch(1);

    @BeforeEach
    void openPorts() throws IOException {
        for (NodeConfig node : CLUSTER.config().nodes()) {
            NodeFacts facts = CLUSTER.facts(node.id());
            inspections.put(node.id(), answer -> answer.accept(facts));
            nodes.add(HttpCluster.withPort(node, Ports.free()));
        }
        for (NodeConfig node : nodes) {
            ports.put(node.id(), open(node));
        }
    }

    private HttpPort open(NodeConfig node) throws IOException {
        return open(node, 1_024);
    }

    private HttpPort open(NodeConfig node, int descriptors) throws IOException {
        HttpPort.Surroundings surroundings = CLUSTER.surroundings(
                answer -> inspections.get(node.id()).accept(answer),
                listener -> listenToRaft(node.id(), listener),
                nodes);
        return new HttpPort(
                node.id(), node.http().orElseThrow(), surroundings, new SkippingClock(), descriptors, task -> {
                    tasks.incrementAndGet();
                    threads.execute(task);
                });
    }

    private void listenToRaft(int node, BiConsumer<Long, String> listener) {
        if (listener == null) {
            raftListeners.remove(node);
            nobodyListens.countDown();
        } else {
            raftListeners.put(node, listener);
        }
    }

    @AfterEach
    void closePorts() {
        ports.values().forEach(HttpPort::close);
        threads.shutdownNow();
    }

    private final class SkippingClock implements Clock {
        @Override
        public long monotonicNanos() {
            return SystemClock.INSTANCE.monotonicNanos() + skippedNanos.get();
        }

        @Override
        public long wallMillis() {
            return SystemClock.INSTANCE.wallMillis();
        }
    }

    /** @param head the head of the request, with bars instead of line ends */
    private Socket say(int node, String head) throws IOException {
        Socket socket =
                new Socket("127.0.0.1", nodes.get(node - 1).http().orElseThrow().port());
        socket.getOutputStream().write((head.replace("|", "\r\n") + "\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private String answer(int node, String head) throws IOException {
        try (Socket socket = say(node, head + "Connection: close|")) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String livez(int node) throws IOException {
        return answer(node, "GET /livez HTTP/1.1|Host: a|");
    }

    @Test
    void anAnswerHasTheUsualHeaders() throws IOException {
        assertThat(livez(1))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("Date: ", "Content-type: text/plain; charset=utf-8", "Content-length: 6")
                .contains("X-content-type-options: nosniff", "Cache-control: no-store")
                .endsWith("\r\n\r\nalive\n");
    }

    @Test
    void aHeadIsAnsweredWithoutABody() throws IOException {
        assertThat(answer(1, "HEAD /livez HTTP/1.1|Host: a|"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("Content-length: 6\r\n")
                .endsWith("\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "GET http://a/livez HTTP/1.1|Host: a|, 200",
        "GET /livez HTTP/1.0|, 200",
        "GET /livez HTTP/1.1|, 400",
        "GET /livez HTTP/1.1|Host: a|Host: b|, 400",
        "set hello 0 0 5|world|, 400",
        "GET /nothing HTTP/1.1|Host: a|, 404",
        "POST /livez HTTP/1.1|Host: a|, 405",
        "GET /livez HTTP/1.1|Host: a|Content-Length: 3||abc, 413",
        "GET /livez HTTP/1.1|Host: a|Transfer-Encoding: chunked||3|abc|0||, 413",
        "GET /livez HTTP/1.1|Host: a|Content-Length: 300||abc, 413",
        "GET /livez HTTP/2.0|Host: a|, 505"
    })
    void aWrongRequestIsAnsweredWithTheReason(String head, int status) throws IOException {
        try (Socket client = say(1, head)) {
            assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 " + status);
        }
    }

    @ParameterizedTest
    @CsvSource({"30000, 200", "100000, 431"})
    void longCookiesAreAnswered(int bytes, int status) throws IOException {
        assertThat(answer(1, "GET /livez HTTP/1.1|Host: a|Cookie: " + "x".repeat(bytes) + "|"))
                .startsWith("HTTP/1.1 " + status);
    }

    private Socket begin(String text) throws IOException {
        Socket socket =
                new Socket("127.0.0.1", nodes.get(0).http().orElseThrow().port());
        socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /livez HT", "POST / HTTP/1.1|Host: a|Content-Length: 9||"})
    void unfinishedRequestsLeaveRoomForProbes(String beginning) throws IOException {
        List<Socket> silent = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            silent.add(begin(beginning));
        }
        assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
        for (Socket socket : silent) {
            socket.close();
        }
    }

    @Tag("slow")
    @Test
    void aProbeIsAnsweredSoonAfterSilentConnectionsHaveFilledThePort() throws IOException {
        List<Socket> silent = new ArrayList<>();
        for (int i = 0; i < 1_100; i++) {
            silent.add(begin(""));
        }
        Await.until("a probe is answered", SOON, () -> livez(1).startsWith("HTTP/1.1 200 "));
        for (Socket socket : silent) {
            socket.close();
        }
    }

    @Tag("slow")
    @Test
    void aSilentConnectionIsClosed() throws IOException {
        try (Socket silent = begin("");
                Socket slow = begin("GET /");
                Socket answered = begin("GET /livez HTTP/1.1|Host: a||")) {
            answered.setSoTimeout((int) SOON.toMillis());
            assertThat(answered.getInputStream().readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .startsWith("HTTP/1.1 200 ");
            for (Socket socket : List.of(silent, slow)) {
                socket.setSoTimeout((int) SOON.toMillis());
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void aRequestThatFailsHarmsNoOther() throws IOException {
        Consumer<Consumer<NodeFacts>> works = inspections.put(1, answer -> {
            throw new IllegalStateException("a defect");
        });
        skippedNanos.addAndGet(1_000_000_000L); // earlier facts are too old
        assertThat(livez(1)).startsWith("HTTP/1.1 500 ");
        inspections.put(1, works);

        assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
    }

    @Tag("slow")
    @Test
    void aClientThatDoesNotReadIsDisconnectedAtLast() throws IOException {
        NodeFacts.Queue large = new NodeFacts.Queue("x".repeat(50 << 20), 1, 1);
        inspections.put(1, answer -> answer.accept(CLUSTER.facts(1).withQueues(List.of(large))));
        try (Socket socket = say(1, "GET /status.json HTTP/1.1|Host: a|")) {
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
            skippedNanos.addAndGet(31_000_000_000L);
            assertThat(livez(1)).startsWith("HTTP/1.1 200 ");

            assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(50 << 20);
        }
    }

    /** The reply to HEAD has no body, so the thread of the request waits inside the server of the JDK. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD"})
    void aClientThatSendsRequestsButReadsNoRepliesIsDisconnectedAtLast(String method) throws IOException {
        String head = method + " /livez HTTP/1.1\r\nHost: a\r\n";
        byte[] requests = (head + "\r\n").repeat(100).getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = say(1, head)) {
            Future<?> sending = threads.submit(() -> {
                while (true) {
                    socket.getOutputStream().write(requests);
                }
            });
            AtomicLong lastCount = new AtomicLong(-1);
            Await.until("the replies stall", Duration.ofSeconds(35), () -> {
                long count = tasks.get();
                assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
                return lastCount.getAndSet(count) + 2 >= count && count > 1_000;
            });

            Await.until("the client is disconnected", SOON, () -> {
                skippedNanos.addAndGet(31_000_000_000L);
                assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
                return sending.isDone();
            });
        }
    }

    /** There are more clients than the port accepts at the same time, so it must notice when a client leaves. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /events HTTP/1.1|Host: a|",
                "GET /status.json HTTP/1.1|Host: a|",
                "HEAD /events/all HTTP/1.1|Host: a|",
                "POST / HTTP/1.1|Host: a|Content-Length: 3||abc|",
                "GET / HTT",
                ""
            })
    void clientsMayLeaveAtAnyTime(String head) throws IOException {
        int connectionsMax = 6;
        ports.remove(1).close();
        nodes.set(0, HttpCluster.withPort(nodes.get(0), Ports.free()));
        ports.put(1, open(nodes.get(0), connectionsMax));
        NodeFacts.Queue large = new NodeFacts.Queue("x".repeat(6 << 20), 1, 1);
        inspections.put(1, answer -> answer.accept(CLUSTER.facts(1).withQueues(List.of(large))));
        // On a busy machine, the port may refuse clients for a moment, until it has noticed that others have left.
        for (int i = 0; i < 2 * connectionsMax; i++) {
            boolean resets = i % 2 == 0;
            Await.until("a client is let in", SOON, () -> {
                try (Socket client = say(1, head)) {
                    client.setSoLinger(resets, 0);
                    return !head.endsWith("|") || client.getInputStream().read() == 'H';
                }
            });
        }
        Await.until("a probe is answered", SOON, () -> livez(1).startsWith("HTTP/1.1 200 "));
    }

    // ---- events

    private BufferedReader listen(int node, String path) throws IOException {
        Socket socket = say(node, "GET " + path + " HTTP/1.1|Host: a|");
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    private static String next(BufferedReader events, String beginning) throws IOException {
        String line = events.readLine();
        while (!line.startsWith(beginning)) {
            line = events.readLine();
        }
        return line;
    }

    @Test
    void aPageIsNotifiedWhenANodeDies() throws IOException {
        try (BufferedReader page = listen(1, "/events/all")) {
            for (int node : ports.keySet()) {
                next(page, "data: {\"node\":" + node + ",\"cluster\":\"");
            }
            ports.remove(2).close();
            assertThat(next(page, "data: {\"node\":2,\"down\":\""))
                    .containsPattern("it has closed the connection|it does not answer");
            ports.put(2, open(nodes.get(1)));
            next(page, "data: {\"node\":2,\"cluster\":\"");
        }
    }

    @Test
    void aPageGetsTheHistoryOfEachNode() throws IOException {
        try (BufferedReader page = listen(1, "/events/all")) {
            assertThat(next(page, "data: {\"node\":2,\"past\":")).contains("\"events\":[");
        }
    }

    @Tag("slow")
    @Test
    void aPageIsNotifiedWhenANodeStandsStill() throws IOException {
        inspections.put(3, answer -> {});
        try (BufferedReader page = listen(1, "/events/all")) {
            assertThat(next(page, "data: {\"node\":3,\"down\":\"")).contains("it does not answer");
        }
    }

    @Tag("slow")
    @Test
    void eventsOfRaftAreSentWhileAPageListens() throws Exception {
        try (BufferedReader page = listen(1, "/events")) {
            next(page, "data: {\"node\":1,\"cluster\":\"");
            raftListeners.get(1).accept(5L, "type=role partition=0");

            assertThat(next(page, "data: {\"node\":1,\"wallMillis\""))
                    .isEqualTo("data: {\"node\":1,\"wallMillis\":5,\"event\":\"type=role partition=0\"}");
        }
        nobodyListens.await();
        assertThat(raftListeners).isEmpty();
    }

    /** A program that reads these events from a plain socket does not understand chunks. */
    @Test
    void eventsComeWithoutChunks() throws IOException {
        try (BufferedReader page = listen(1, "/events")) {
            List<String> head = new ArrayList<>();
            for (String line = page.readLine(); !line.isEmpty(); line = page.readLine()) {
                head.add(line);
            }
            assertThat(head).contains("Content-type: text/event-stream").noneMatch(line -> line.contains("chunked"));
            assertThat(page.readLine()).startsWith("data: {\"node\":1,\"cluster\":\"");
            assertThat(page.readLine()).isEmpty();
        }
    }

    @Test
    void onlyPagesOfTheClusterMayReadItsEvents() throws IOException {
        int port = nodes.get(1).http().orElseThrow().port();
        assertThat(allowed("http://127.0.0.1:" + port)).isEqualTo("http://127.0.0.1:" + port);
        assertThat(allowed("http://localhost:" + port)).isEqualTo("http://localhost:" + port);
        assertThat(allowed("http://127.0.0.1:1")).isEmpty();
        assertThat(allowed("http://example.org")).isEmpty();
    }

    @Test
    void aPageOfTheClusterIsRecognizedInTheSpellingOfABrowser() throws IOException {
        nodes.add(HttpCluster.withAddress(nodes.get(0), HostPort.of("[FD00:0:0::1]:80")));
        assertThat(allowed("http://[fd00::1]")).isEqualTo("http://[fd00::1]");
        assertThat(allowed("http://[fd00::2]")).isEmpty();
    }

    private String allowed(String origin) throws IOException {
        String name = "Access-control-allow-origin: ";
        return answer(1, "HEAD /events/all HTTP/1.1|Host: a|Origin: " + origin + "|")
                .lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()))
                .findFirst()
                .orElse("");
    }

    @Test
    void pagesLeaveRoomForProbes() throws IOException {
        List<Socket> pages = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Socket page = say(1, "GET /events HTTP/1.1|Host: a|");
            assertThat(page.getInputStream().read()).isEqualTo('H');
            pages.add(page);
        }
        assertThat(livez(1)).startsWith("HTTP/1.1 200 ");
        assertThat(answer(1, "GET /events HTTP/1.1|Host: a|")).startsWith("HTTP/1.1 503 ");
        for (Socket page : pages) {
            page.close();
        }
    }
}
