package io.ringleader.cli.importer;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.importer.ItemReader.Found;
import io.ringleader.store.item.ItemRecord;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Reads items from a memcached, each in the best way that its release has for the key. This class is not thread-safe. */
final class MemcachedValues implements Closeable {
    /** memcached accepts 250 characters of base64 as a key, which is enough for this many bytes. */
    private static final int BASE64_KEY_MAX_BYTES = 186;

    private static final Found UNREADABLE = new Found(null, "with a key that needs the binary protocol, which is off");

    private final Memcached memcached;
    private final ItemReader forText;
    private final int base64MaxBytes;
    /** The connections; null until they are needed. */
    private NodeConnection text;

    private NodeConnection binary;

    MemcachedValues(Memcached memcached) {
        this.memcached = memcached;
        forText = memcached.isSince(1, 6, 0) ? ItemReader.META : ItemReader.CLASSIC;
        base64MaxBytes = memcached.isSince(1, 6, 10) ? BASE64_KEY_MAX_BYTES : 0;
    }

    /**
     * See {@link ItemReader#read}. If a connection fails, tries once more with new connections, because memcached may
     * have closed an idle connection ({@code idle_timeout}).
     */
    List<Found> read(List<ItemRecord> listed) throws IOException {
        try {
            return readOnce(listed);
        } catch (IOException first) {
            close();
            try {
                return readOnce(listed);
            } catch (IOException e) {
                throw memcached.failure(e);
            }
        }
    }

    private List<Found> readOnce(List<ItemRecord> listed) throws IOException {
        List<ItemRecord> usual = listed.stream().filter(this::fitsText).toList();
        List<ItemRecord> unusual = listed.stream()
                .filter(item -> !fitsText(item) && memcached.speaksBinary())
                .toList();
        if (text == null) {
            text = memcached.connect();
        }
        if (binary == null && !unusual.isEmpty()) {
            binary = memcached.connectBinary();
        }
        Iterator<Found> byText = forText.read(text, usual).iterator();
        Iterator<Found> byBinary = ItemReader.BINARY.read(binary, unusual).iterator();
        List<Found> found = new ArrayList<>();
        for (ItemRecord item : listed) {
            found.add(fitsText(item) ? byText.next() : memcached.speaksBinary() ? byBinary.next() : UNREADABLE);
        }
        return found;
    }

    private boolean fitsText(ItemRecord item) {
        return item.key().length <= base64MaxBytes || !ItemRestorer.isBinary(item.key());
    }

    @Override
    public void close() {
        NodeConnection.closeQuietly(text);
        NodeConnection.closeQuietly(binary);
        text = null;
        binary = null;
    }
}
