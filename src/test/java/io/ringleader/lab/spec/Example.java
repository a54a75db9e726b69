package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;

/** Creates states of servers. All entries of their logs are on disk. */
final class Example {
    private Example() {}

    static Configuration voters(long... servers) {
        return new Configuration(1, LongStream.of(servers).boxed().toList());
    }

    static Entry noop(long index, long term) {
        return new Entry(index, term, EntryType.NOOP, new byte[0]);
    }

    static Entry command(long index, long term, String text) {
        return new Entry(index, term, EntryType.COMMANDS, text.getBytes(StandardCharsets.UTF_8));
    }

    static Entry change(long index, long term, Configuration configuration) {
        return new Entry(index, term, EntryType.CONFIGURATION, configuration.encode());
    }

    static Log log(Configuration first, Entry... entries) {
        return Log.of(SnapshotPoint.NONE, first, List.of(entries));
    }

    static Server follower(long id, long term, Log log) {
        return Server.restarted(id, new Disk(new HardState(term, HardState.NOBODY), log, List.of()));
    }

    static Server candidate(long id, long term, Log log) {
        return Server.restarted(id, new Disk(new HardState(term, id), log, List.of()))
                .as(Role.CANDIDATE, HardState.NOBODY);
    }

    /** @param firstIndex the index of the first entry of its term */
    static Server leader(long id, long term, long firstIndex, long commitIndex, Log log) {
        return candidate(id, term, log)
                .as(Role.LEADER, id)
                .with(Leading.from(firstIndex))
                .committedTo(commitIndex);
    }
}
