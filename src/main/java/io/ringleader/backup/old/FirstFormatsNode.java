package io.ringleader.backup.old;

import io.ringleader.backup.StoppedNode;
import io.ringleader.raft.Configuration;
import io.ringleader.storage.DataDirectory;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** A stopped node whose directory has the {@link FirstFormats}. */
public final class FirstFormatsNode extends StoppedNode {
    /** Each partition has its own sequence of cas ids, and the cas commands in the log refer to these ids. */
    private static final int PARTITIONS_WITH_CAS = 1;

    private final Path path;
    private final int node;

    public FirstFormatsNode(DataDirectory directory) throws IOException {
        super(
                directory.path(),
                directory.disk(),
                directory.cluster(),
                directory,
                FirstFormats.inspect(directory.disk()),
                seen -> PARTITIONS_WITH_CAS);
        path = directory.path();
        node = directory.node();
    }

    /** The directory mentions all partitions, even those of which it has no replica. */
    @Override
    protected boolean hasReplica(int partition) {
        return end(partition).index() > 0;
    }

    /** Replicas have no ids, so the id of the node stands in. */
    @Override
    protected long serverOf(int partition) {
        return node;
    }

    /** The directory does not say who votes, only how many replicas there are. */
    @Override
    protected boolean isMajority(Set<Long> servers, Configuration voters) {
        return 2 * servers.size() > voters.voters().size();
    }

    @Override
    public List<End> flushes(int partition) throws IOException {
        throw new IOException("commit 6e06ac9 wrote " + path + ", so only its last state can be read");
    }

    /** All times are Unix times, so items also expire while the node is stopped. */
    @Override
    public void readItems(PartitionStore store, long wallMillis, RecordTaker taker) throws IOException {
        // execute a planned flush_all that is due by now
        store.apply(store.appliedIndex() + 1, CommandBatch.tick(wallMillis), new ByteWriter());
        readItems(store, taker, 0);
    }
}
