import io.ringleader.lab.movejudge.Machine;
import io.ringleader.lab.movejudge.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The applier of the hints: each entry has a tag, and a read goes through the log. */
final class Applier {
    private static final int ENTRIES_PER_SNAPSHOT = 10;

    private final Raft raft;
    private final Machine machine;
    private final Map<String, CompletableFuture<String>> waiting = new HashMap<>();
    private int applied;
    private int proposals;

    Applier(Raft raft, Machine machine) {
        this.raft = raft;
        this.machine = machine;
    }

    CompletableFuture<String> write(String command) {
        if (!raft.isLeader()) {
            return CompletableFuture.failedFuture(new IllegalStateException("not the leader"));
        }
        // A term has one leader, so no other entry has this tag, not even after a restart.
        String tag = raft.term() + "." + ++proposals;
        CompletableFuture<String> reply = new CompletableFuture<>();
        waiting.put(tag, reply);
        raft.propose(tag + " " + command);
        return reply;
    }

    CompletableFuture<String> read(String command) {
        return write(command);
    }

    void tick() {
        if (applied < raft.snapshotIndex()) {
            machine.load(raft.snapshot());
            applied = raft.snapshotIndex();
        }
        while (applied < raft.commitIndex()) {
            String[] entry = raft.command(++applied).split(" ", 2);
            if (entry.length == 2) {
                String reply = machine.apply(applied, entry[1]);
                CompletableFuture<String> client = waiting.remove(entry[0]);
                if (client != null) {
                    client.complete(reply);
                }
            }
        }
        if (applied - raft.snapshotIndex() >= ENTRIES_PER_SNAPSHOT) {
            raft.compact(applied, machine.save());
        }
    }
}
