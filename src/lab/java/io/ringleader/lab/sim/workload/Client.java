package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.ClientRequest.Form;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A client with one connection at a time. It sends bursts of commands. If the outcome of a command is unknown, the
 * client sometimes sends the command again. After a lost connection, it connects again. Sometimes it closes the
 * connection itself.
 */
final class Client implements Conversation.Listener {
    private static final int CONNECT_MAX_MILLIS = 60;
    private static final int LOOK_AGAIN_MILLIS = 20;
    private static final int LEAVES_ONE_IN = 60;
    private static final int RETRIES_ONE_IN = 3;
    static final String RETRIED = "workload: a command with an unknown outcome asked again";
    static final String CUT_SHORT = "workload: a command cut short by its client";

    private final MixedWorkload workload;
    private final int number;
    /**
     * Without a proxy, this client connects to this node, as long as the node is in use; 0 for any node.
     */
    private final int home;

    private final Dialect dialect;
    private final ArrayDeque<ClientRequest> again = new ArrayDeque<>();
    private Conversation conversation;
    private long answeredMillis;
    private int silent;
    private TextClient.Listener judge;

    Client(MixedWorkload workload, int number, int home, Dialect dialect) {
        this.workload = workload;
        this.number = number;
        this.home = home;
        this.dialect = dialect;
    }

    void begin() {
        connect();
        workload.cluster.world().after(1 + workload.draw.below(CONNECT_MAX_MILLIS), this::act);
    }

    private void connect() {
        SimCluster cluster = workload.cluster;
        List<Integer> nodes = cluster.nodes();
        int node = nodes.contains(home) ? home : nodes.get(workload.draw.below(nodes.size()));
        conversation = new Conversation(dialect, this);
        silent = 0;
        int server = cluster.proxies().draw(workload.random).orElse(node);
        judge = cluster.clientHost().judgeAt(server);
        cluster.connect(server, conversation);
    }

    boolean isAnswered() {
        return conversation.waiting().isEmpty();
    }

    private void act() {
        if (workload.isStopped()) {
            return;
        }
        long pauseMillis = LOOK_AGAIN_MILLIS;
        if (conversation.isClosed()) {
            connect();
        } else if (conversation.isOpen() && workload.mayAsk()) {
            int free = workload.mix.pipelineMax() - conversation.waiting().size();
            List<ClientRequest> burst = drawBurst(free <= 0 ? 0 : workload.draw.below(free + 1));
            ask(burst);
            if (workload.draw.oneIn(LEAVES_ONE_IN)) {
                leave();
            }
            pauseMillis = workload.pauseMillis(burst.size());
        }
        workload.cluster.world().after(pauseMillis, this::act);
    }

    private List<ClientRequest> drawBurst(int count) {
        List<ClientRequest> burst = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ClientRequest next = again.isEmpty() ? workload.next(dialect) : again.poll();
            if (next == null) {
                continue;
            }
            boolean wasQuiet = !burst.isEmpty() && burst.getLast().quiet();
            if (wasQuiet && !next.quiet()) {
                burst.add(workload.nothing(dialect));
            }
            burst.add(next);
        }
        if (!burst.isEmpty() && burst.getLast().quiet()) {
            burst.add(workload.nothing(dialect));
        }
        return burst;
    }

    private void ask(List<ClientRequest> burst) {
        List<Sent> sent = new ArrayList<>();
        for (ClientRequest request : burst) {
            int[] operations = workload.journal.asks(number, request);
            sent.add(new Sent(request, operations, workload.cluster.nowMillis(), silent));
            boolean certainlyAnswered = request.form() != Form.NEVER && !request.quiet();
            silent = certainlyAnswered ? 0 : silent + 1;
            if (request.form() == Form.NEVER) {
                workload.journal.hearsNothing(request);
                if (isRefusableSet(request)) {
                    workload.journal.mayRemove(number, request.key(0));
                }
            }
        }
        if (!sent.isEmpty()) {
            conversation.send(sent);
            judge.sent("", false);
        }
    }

    /** A set with {@code noreply} removes its item if the memory is full, or if its value is too large. */
    private boolean isRefusableSet(ClientRequest request) {
        String[] words = request.bytes().split(" +", 6);
        return words[0].equals("set")
                && (workload.mayLackMemory || Long.parseLong(words[4]) > workload.mix.itemMaxBytes());
    }

    /**
     * Closes the connection, either in good order or abruptly. Sometimes the client first sends only the beginning of a
     * command. This command must have no effect.
     */
    private void leave() {
        ClientRequest last = workload.draw.oneIn(2) ? workload.next(dialect) : null;
        if (last != null && last.form() != Form.NEVER) {
            int[] operations = workload.journal.asks(number, last);
            conversation.sendBytes(last.bytes()
                    .substring(0, 1 + workload.draw.below(last.bytes().length() - 1)));
            workload.journal.hears(last, operations, Collections.nCopies(operations.length, Heard.NOT_APPLIED));
            workload.coverage.saw(CUT_SHORT);
        }
        if (workload.draw.oneIn(2)) {
            conversation.leave();
        } else {
            conversation.breakOff();
        }
    }

    @Override
    public void lost() {
        judge.lost();
    }

    @Override
    public void arrived(Piece piece) {
        Sent oldest = conversation.waiting().stream()
                .filter(each -> !each.request().quiet())
                .findFirst()
                .orElse(null);
        if (oldest != null) {
            long waitedMillis = workload.cluster.nowMillis() - Math.max(oldest.sentMillis(), answeredMillis);
            judge.answered(
                    oldest.request().bytes(),
                    oldest.silent(),
                    oldest.sentMillis(),
                    dialect == Dialect.TEXT ? piece.head() : BinaryDialect.asLine(piece),
                    waitedMillis);
        }
    }

    @Override
    public void answered(Sent sent, List<Heard> heard) {
        answeredMillis = workload.cluster.nowMillis();
        ClientRequest request = sent.request();
        workload.journal.hears(request, sent.operations(), heard);
        boolean unknown = heard.stream().anyMatch(each -> each.outcome() == Outcome.UNKNOWN);
        if (unknown && !request.isFlush() && workload.draw.oneIn(RETRIES_ONE_IN)) {
            again.add(request);
            workload.coverage.saw(RETRIED);
        }
    }
}
