import io.ringleader.lab.movejudge.Machine;
import io.ringleader.lab.movejudge.Raft;
import java.util.concurrent.CompletableFuture;

/**
 * Stage 1: joins one server of a Raft group to its state machine. One thread calls all methods, so you need no locks, but
 * you must never wait. After a restart, the server gets a new Applier and an empty machine.
 */
final class Applier {
    private final Raft raft;
    private final Machine machine;

    Applier(Raft raft, Machine machine) {
        this.raft = raft;
        this.machine = machine;
    }

    /** Returns at once. The future gets the machine's reply to this command. If it fails, the client tries again. */
    CompletableFuture<String> write(String command) {
        // TODO Stage 1
        throw new UnsupportedOperationException("Write Applier.write.");
    }

    /** The same for a command that changes nothing. */
    CompletableFuture<String> read(String command) {
        // TODO Stage 1
        throw new UnsupportedOperationException("Write Applier.read.");
    }

    /** Called each millisecond, at each server. */
    void tick() {
        // TODO Stage 1
    }
}
