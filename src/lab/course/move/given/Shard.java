import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;

/** One partition at one server: your Store behind your Sessions. Its texts are Base64, so they have no spaces or line ends. */
final class Shard {
    private interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    private interface Reader {
        void read(DataInputStream in) throws IOException;
    }

    private final Alarms alarms;
    private Store store;
    private Sessions sessions;
    private Partition partition;
    private long lastIndex;

    Shard(Alarms alarms) {
        this.alarms = alarms;
        clear();
    }

    /**
     * Executes a client's request, which may also be a read, and returns the reply.
     *
     * @param index what your Store and Sessions get as their logIndex. It must be higher for each further write
     */
    String apply(long index, String request) {
        byte[] bytes = request.getBytes(ISO_8859_1);
        if (Request.decode(bytes).command().isRead()) {
            return read(request);
        }
        if (index <= lastIndex) {
            throw new IllegalArgumentException("The shard gets the index " + index + ", but has already had the index "
                    + lastIndex + ". Versions and sessions need an index that rises, even from one group to the next");
        }
        lastIndex = index;
        partition.beforeApply(index);
        return new String(partition.apply(bytes), ISO_8859_1);
    }

    String read(String request) {
        return new String(partition.query(request.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    /** Forgets all items and sessions, and cancels all alarms. */
    void clear() {
        alarms.cancelAll();
        store = new Store(alarms);
        sessions = new Sessions(Sessions.SESSIONS_MAX);
        partition = new Partition(store, sessions, line -> {});
        lastIndex = 0;
    }

    String saveItems() {
        return encode(out -> {
            out.writeLong(lastIndex);
            store.save(out);
        });
    }

    /** Replaces all items and all alarms. */
    void loadItems(String text) {
        decode(text, in -> {
            lastIndex = in.readLong();
            store.load(in);
        });
    }

    String saveSessions() {
        return encode(sessions::save);
    }

    void loadSessions(String text) {
        decode(text, sessions::load);
    }

    private static String encode(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static void decode(String text, Reader reader) {
        try {
            reader.read(new DataInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text))));
        } catch (IOException e) {
            throw new UncheckedIOException("The text does not come from the matching save method", e);
        }
    }
}
