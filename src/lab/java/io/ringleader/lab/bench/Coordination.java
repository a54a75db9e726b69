package io.ringleader.lab.bench;

import java.io.Closeable;
import java.io.IOException;

/** One client that watches a key or takes locks, with the means of its system. Not thread-safe. */
public interface Coordination extends Closeable {
    interface Connector {
        Coordination connect(int client) throws IOException;
    }

    void set(String key, String value) throws IOException;

    /** Begins to watch a key, which must exist. A client watches only one key, and then sends nothing else. */
    void watch(String key) throws IOException;

    /** Returns when this client knows of the next change of the watched key. Then call {@link #newValue}. */
    void awaitChange() throws IOException;

    String newValue() throws IOException;

    /** Waits for a lock, which expires if its holder dies. */
    void lock(String name) throws IOException;

    void unlock(String name) throws IOException;
}
