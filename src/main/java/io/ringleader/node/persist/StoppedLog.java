package io.ringleader.node.persist;

import io.ringleader.raft.Entry;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.wal.EntryReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the entries of a log that no node writes. This class is not thread-safe. */
public final class StoppedLog {
    private static final int PIECE_BYTES = 256 << 10;

    private final NodeLoader.Seen seen;
    private final String place;
    /** See {@link EntryReader#read}. */
    private final ByteBuffer buffer = ByteBuffer.allocate(EntryReader.BUFFER_BYTES);

    /** @param place the data directory, for messages */
    public StoppedLog(NodeLoader.Seen seen, String place) {
        this.seen = seen;
        this.place = place;
    }

    /** Passes the entries behind the snapshot to the taker. Reads them in pieces, because they may need more memory than there is. */
    public void replay(int partition, long lastIndex, Consumer<Entry> taker) throws IOException {
        List<Entry> entries = seen.groups().get(partition).entries().stream()
                .takeWhile(entry -> entry.index() <= lastIndex)
                .toList();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).sizeBytes();
            if (bytes >= PIECE_BYTES || i == entries.size() - 1) {
                read(partition, entries.subList(from, i + 1)).forEach(taker);
                from = i + 1;
                bytes = 0;
            }
        }
    }

    /** Reads the payloads of these entries. */
    public List<Entry> read(int partition, List<Entry> entries) throws IOException {
        Entry last = entries.getLast();
        Optional<EntryReader> reader =
                seen.log().locate(partition, entries.get(0).index(), last);
        Optional<List<Entry>> read = reader.isPresent() ? reader.get().read(entries, buffer) : Optional.empty();
        return read.orElseThrow(() -> new IOException("the log in " + place + " has changed meanwhile"));
    }
}
