import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Stage 2: lets a write take effect once, even if the log has several copies of it. Only one thread calls the methods.
 * This draft remembers nothing, so each copy counts.
 */
final class Sessions {
    /** The capacity in a real node. The judge also uses a smaller capacity. */
    static final int SESSIONS_MAX = 10_000;

    /** The reply to a write whose session is not in the table. */
    static final String EXPIRED = "SERVER_ERROR outcome unknown: the session has expired";

    private final int capacity;

    Sessions(int capacity) {
        this.capacity = capacity;
    }

    /** Opens a session, and returns its number as a text. */
    String open(long logIndex) {
        // TODO Stage 2
        return Long.toString(logIndex);
    }

    /** Returns the reply to a write. {@code write.get()} executes the write in your store, and returns its reply. */
    String applyOnce(Request.WriteId id, Supplier<String> write) {
        // TODO Stage 2
        return write.get();
    }

    void save(DataOutput out) throws IOException {
        // TODO Stage 2
    }

    void load(DataInput in) throws IOException {
        // TODO Stage 2
    }
}
