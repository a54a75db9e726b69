import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.ringleader.driver.Replica;
import io.ringleader.driver.StateMachine;
import io.ringleader.raft.Created;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * {@code ThreeReplicas Ringleader|SOFAJRaft DIRECTORY PORT} runs three replicas with TCP, synced logs, default settings
 * and an empty state machine. For each line "IN_FLIGHT SECONDS" at the port, it proposes commands at the leader, and
 * answers how many succeeded per second.
 */
final class ThreeReplicas {
    private static final String HOST = "127.0.0.1";
    private static final List<Long> IDS = List.of(1L, 2L, 3L);
    private static final byte[] COMMAND = new byte[100];

    private interface Member {
        boolean leads();

        /** @param done is told whether the command was committed and applied */
        void propose(Consumer<Boolean> done);
    }

    private ThreeReplicas() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int port = Integer.parseInt(args[2]);
        List<Member> members = new ArrayList<>();
        for (long id : IDS) {
            Path directory = Files.createDirectories(Path.of(args[1], "replica" + id));
            members.add(args[0].equals("SOFAJRaft") ? new Sofa(id, directory, port) : new Ours(id, directory, port));
        }
        try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            while (true) {
                try (Socket socket = listener.accept()) {
                    Scanner line = new Scanner(socket.getInputStream(), StandardCharsets.US_ASCII);
                    int inFlight = line.nextInt();
                    double seconds = Double.parseDouble(line.next());
                    Member leader = members.stream().filter(Member::leads).findAny().orElse(null);
                    double rate = leader == null ? 0 : perSecond(leader, inFlight, seconds);
                    socket.getOutputStream().write((rate + "\n").getBytes(StandardCharsets.US_ASCII));
                }
            }
        }
    }

    private static double perSecond(Member leader, int inFlight, double seconds) throws InterruptedException {
        Semaphore room = new Semaphore(inFlight);
        AtomicLong applied = new AtomicLong();
        Consumer<Boolean> done = isApplied -> {
            applied.addAndGet(isApplied ? 1 : 0);
            room.release();
        };
        long begunNanos = System.nanoTime();
        while (System.nanoTime() - begunNanos < seconds * 1e9) {
            room.acquire();
            leader.propose(done);
        }
        room.acquire(inFlight);
        return applied.get() * 1e9 / (System.nanoTime() - begunNanos);
    }

    private static final class Ours implements Member, StateMachine {
        private final long id;
        private final Replica replica;

        Ours(long id, Path directory, int port) throws IOException {
            this.id = id;
            replica = Replica.start(
                    directory, Created.voter(id, IDS), peer -> new InetSocketAddress(HOST, port + (int) peer), this);
        }

        @Override
        public boolean leads() {
            return replica.status().leader() == id;
        }

        @Override
        public void propose(Consumer<Boolean> done) {
            replica.propose(COMMAND).whenComplete((answer, failure) -> done.accept(failure == null));
        }

        @Override
        public byte[] apply(byte[] command) {
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] question) {
            return new byte[0];
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    private static final class Sofa extends StateMachineAdapter implements Member {
        private final Node node;

        Sofa(long id, Path directory, int port) {
            List<PeerId> peers = IDS.stream().map(peer -> new PeerId(HOST, port + peer.intValue())).toList();
            NodeOptions options = new NodeOptions();
            options.setInitialConf(new Configuration(peers));
            options.setLogUri(directory.resolve("log").toString());
            options.setRaftMetaUri(directory.resolve("votes").toString());
            options.setFsm(this);
            // The default server would listen at all addresses of this machine.
            BoltRpcServer server = new BoltRpcServer(new RpcServer(HOST, port + (int) id, true));
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            node = new RaftGroupService("bench", peers.get(IDS.indexOf(id)), options, server).start();
        }

        @Override
        public boolean leads() {
            return node.isLeader();
        }

        @Override
        public void propose(Consumer<Boolean> done) {
            node.apply(new Task(ByteBuffer.wrap(COMMAND), status -> done.accept(status.isOk())));
        }

        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                Closure proposer = entries.done();
                if (proposer != null) {
                    proposer.run(Status.OK());
                }
                entries.next();
            }
        }
    }
}
