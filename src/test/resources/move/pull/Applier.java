import io.ringleader.lab.movejudge.Machine;
import io.ringleader.lab.movejudge.Raft;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Another design: a leader expects its entries in the order of its proposals, and fails its clients when its term ends.
 * A read waits for a barrier entry, and then asks the machine. Each tick applies one entry, the snapshots are as rare as
 * allowed, and they have a header.
 */
final class Applier {
    private record Waiter(String entry, String read, CompletableFuture<String> reply) {}

    private final Raft raft;
    private final Machine machine;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private int term;
    private int proposals;
    private int next = 1;

    Applier(Raft raft, Machine machine) {
        this.raft = raft;
        this.machine = machine;
        loadIfBehind();
    }

    CompletableFuture<String> write(String command) {
        return propose(command, null);
    }

    CompletableFuture<String> read(String command) {
        return propose("", command);
    }

    private CompletableFuture<String> propose(String command, String read) {
        failIfReplaced();
        Waiter waiter = new Waiter(command + "#" + term + "/" + proposals++, read, new CompletableFuture<>());
        waiters.add(waiter);
        if (raft.isLeader()) {
            raft.propose(waiter.entry());
        }
        return waiter.reply();
    }

    private void failIfReplaced() {
        while (!waiters.isEmpty() && (raft.term() != term || !raft.isLeader())) {
            waiters.remove().reply().cancel(false);
        }
        term = raft.term();
    }

    private void loadIfBehind() {
        if (next <= raft.snapshotIndex()) {
            String[] parts = raft.snapshot().split(":", 2);
            next = Integer.parseInt(parts[0]);
            machine.load(parts[1]);
        }
    }

    void tick() {
        failIfReplaced();
        loadIfBehind();
        if (next > raft.commitIndex()) {
            return;
        }
        String entry = raft.command(next);
        String command = entry.substring(0, Math.max(0, entry.lastIndexOf('#')));
        String reply = command.isEmpty() ? null : machine.apply(next, command);
        if (!waiters.isEmpty() && waiters.peek().entry().equals(entry)) {
            Waiter waiter = waiters.remove();
            waiter.reply().complete(waiter.read() == null ? reply : machine.read(waiter.read()));
        }
        if (next++ - raft.snapshotIndex() > 20) {
            raft.compact(next - 1, next + ":" + machine.save());
        }
    }
}
