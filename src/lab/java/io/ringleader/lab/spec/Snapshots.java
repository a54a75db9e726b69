package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Outcome.disabled;
import static io.ringleader.lab.spec.Outcome.next;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.SnapshotReply;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;

/** The actions for snapshots (§7, Figure 13). */
final class Snapshots {
    private Snapshots() {}

    /**
     * Takes a snapshot of the state machine at the index. Discards the log up to {@code base}. {@code base} must not be
     * after the index of the snapshot, because only the log contains the entries after the snapshot.
     */
    static Action takeSnapshot(long index, long base) {
        return new Action("TakeSnapshot", server -> {
            if (index <= server.snapshot().index()) {
                return next(server);
            }
            if (index > server.commitIndex()) {
                return disabled("entry " + index + " is not committed");
            }
            if (base > index || base < server.log().base().index()) {
                return disabled("the log cannot be compacted to " + base);
            }
            SnapshotPoint point = new SnapshotPoint(index, server.log().term(index));
            return next(server.with(server.log().after(base), point, server.commitIndex()))
                    .writing(point);
        });
    }

    /**
     * Discards the log up to {@code base}. {@code base} must not be after the index of the latest snapshot, because
     * only the log contains the entries after the snapshot.
     */
    static Action discardLog(long base) {
        return new Action(
                "DiscardLog",
                server -> base > server.snapshot().index()
                                || base < server.log().base().index()
                        ? disabled("the log cannot be compacted to " + base)
                        : next(server.with(server.log().after(base))));
    }

    /**
     * The leader sends a snapshot to a follower, because the leader has discarded the next log entry that the follower
     * needs. The leader sends its latest snapshot, or continues to send an earlier snapshot.
     */
    static Action sendSnapshot(SnapshotPoint point) {
        return new Action("SendSnapshot", server -> {
            if (!server.isLeader()) {
                return disabled("it does not lead");
            }
            boolean own = point.index() > 0
                    && point.index() <= server.snapshot().index()
                    && (!server.log().covers(point.index()) || server.log().matches(point.index(), point.term()));
            return own ? next(server) : disabled("it has never taken or installed that snapshot");
        });
    }

    /**
     * A chunk of a snapshot arrives. If this server has already committed everything in the snapshot, it replies that
     * it needs no more chunks.
     */
    static Action handleInstallSnapshot(InstallSnapshot chunk) {
        return new Action(
                "HandleInstallSnapshot",
                server -> chunk.snapshot().index() <= server.commitIndex()
                        ? reply(server, chunk.snapshot(), 0, true)
                        : next(server));
    }

    static Action askForMore(SnapshotPoint point, long offset) {
        return new Action("AskForMoreOfSnapshot", server -> reply(server, point, offset, false));
    }

    /**
     * A snapshot from the leader is durable and loaded. It replaces the log up to the last entry of the snapshot. If
     * this server has already committed that entry, nothing changes. Nothing changes at a leader either, because its
     * log has all committed entries.
     *
     * @param voting the configuration in the snapshot. If it does not name this server, the server ends its own
     *     election
     * @param committed whether the last entry of the snapshot is committed
     */
    static Action installSnapshot(SnapshotPoint point, Configuration voting, boolean committed) {
        return new Action("InstallSnapshot", server -> {
            if (!committed) {
                return disabled("entry " + point + " was never committed");
            }
            if (point.index() <= server.commitIndex() || server.isLeader()) {
                return reply(server, point, 0, true);
            }
            Server installed = server.with(server.log().under(point, voting), point, point.index());
            Server after = installed.isVoter() ? installed : installed.as(Role.FOLLOWER, installed.leader());
            return reply(after, point, 0, true).writing(point);
        });
    }

    static Action handleSnapshotReply(SnapshotReply reply) {
        return new Action("HandleSnapshotReply", server -> {
            boolean counts = server.isLeader() && reply.term() == server.currentTerm() && reply.installed();
            long index = Math.min(reply.snapshot().index(), server.log().lastIndex());
            return next(counts ? Replicating.raiseMatch(server, reply.from(), index) : server);
        });
    }

    private static Outcome.Taken reply(Server server, SnapshotPoint point, long offset, boolean installed) {
        return server.isLeader() || server.leader() == HardState.NOBODY
                ? next(server)
                : next(server)
                        .sending(new SnapshotReply(
                                server.id(), server.leader(), server.currentTerm(), point, offset, installed));
    }
}
