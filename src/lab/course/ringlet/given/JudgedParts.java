import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.driver.StateMachine;
import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Parts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Connects your classes to the judge. A real node does not use this class, and you need not read it. */
public final class JudgedParts implements Parts {
    private final Ring fiveNodes = new Ring(nodes(5));

    @Override
    public byte[] encode(Call call) {
        return new Request(new Request.WriteId(call.session(), call.sequence()), command(call)).encode();
    }

    @Override
    public StateMachine store(Clock clock, Consumer<Call> propose) {
        Alarms alarms = new Alarms(clock::after, expire -> propose.accept(call(Request.WriteId.NONE, expire)));
        return new StoreAlone(new Store(alarms));
    }

    @Override
    public StateMachine partition(int sessionsMax) {
        Alarms silent = new Alarms((delay, task) -> new CompletableFuture<>(), expire -> {});
        return new Partition(new Store(silent), new Sessions(sessionsMax), line -> {});
    }

    @Override
    public Function<Call, CompletableFuture<String>> router(
            BiFunction<Long, Call, CompletableFuture<String>> network, Clock clock, Duration timeout) {
        Router.Network toJudge = (node, request) -> network.apply(node.id(), call(request.id(), request.command()));
        Router router = new Router(fiveNodes, nodes(1).get(0), toJudge, clock::after, timeout);
        return call -> Objects.requireNonNull(router.execute(command(call)), "execute returns null");
    }

    @Override
    public String expired() {
        return Sessions.EXPIRED;
    }

    @Override
    public int partitionOf(String key) {
        return Ring.partitionOf(key);
    }

    @Override
    public List<Long> nodesOf(int partition, int nodes) {
        Ring ring = nodes == 5 ? fiveNodes : new Ring(nodes(nodes));
        return ring.nodesOf(partition).stream().map(Node::id).toList();
    }

    private static List<Node> nodes(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Node(id, InetAddress.getLoopbackAddress(), 0))
                .toList();
    }

    private static Command command(Call call) {
        Command.Verb verb = Command.Verb.valueOf(call.verb().name());
        return new Command(verb, call.key(), call.flags(), call.number(), call.lifetime(), call.value());
    }

    private static Call call(Request.WriteId id, Command command) {
        return new Call(
                id.session(),
                id.sequence(),
                Call.Verb.valueOf(command.verb().name()),
                command.key(),
                command.flags(),
                command.number(),
                command.lifetime(),
                command.value());
    }

    /** Without the sessions, so that a mistake in stage 2 does not fail stage 1. */
    private static final class StoreAlone implements StateMachine {
        private final Store store;
        private long logIndex;

        StoreAlone(Store store) {
            this.store = store;
        }

        @Override
        public void beforeApply(long index) {
            logIndex = index;
        }

        @Override
        public byte[] apply(byte[] entry) {
            return store.write(Request.decode(entry).command(), logIndex).getBytes(ISO_8859_1);
        }

        @Override
        public byte[] query(byte[] question) {
            return store.read(Request.decode(question).command()).getBytes(ISO_8859_1);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            store.save(new DataOutputStream(out));
        }

        @Override
        public void load(InputStream in) throws IOException {
            store.load(new DataInputStream(in));
        }
    }
}
