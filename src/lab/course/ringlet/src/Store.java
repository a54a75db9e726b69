import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Stages 1 and 4: the items of one partition. Only one thread calls the methods. */
final class Store {
    /** You need the alarms only in stage 4. */
    private final Alarms alarms;

    Store(Alarms alarms) {
        this.alarms = alarms;
    }

    /** Executes a GET or a GETS, and returns the reply. Changes nothing. */
    String read(Command command) {
        // TODO Stage 1
        throw new UnsupportedOperationException("Write Store.read.");
    }

    /**
     * Executes a SET, ADD, CAS, DELETE or INCR, and from stage 4 on an EXPIRE. Returns the reply.
     *
     * @param logIndex of the command's entry. It is the same at all replicas, and higher for each further entry
     */
    String write(Command command, long logIndex) {
        // TODO Stage 1
        throw new UnsupportedOperationException("Write Store.write.");
    }

    /** Writes all items into a snapshot. */
    void save(DataOutput out) throws IOException {
        // TODO Stage 1
    }

    /** Replaces all items by those of a snapshot. Reads exactly what save has written. */
    void load(DataInput in) throws IOException {
        // TODO Stage 1
    }
}
