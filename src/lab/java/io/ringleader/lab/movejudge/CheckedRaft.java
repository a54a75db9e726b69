package io.ringleader.lab.movejudge;

import io.ringleader.lab.project.Group;

/** One server of a group. It refuses wrong calls of an applier, which would otherwise look like mistakes of the Raft. */
final class CheckedRaft implements Raft {
    private static final int PROPOSALS_PER_CALL_MAX = 100;

    private final Group group;
    private final int id;
    private int proposals;
    private String lastProposal = "";

    CheckedRaft(Group group, int id) {
        this.group = group;
        this.id = id;
    }

    /** The host calls this before each call of the applier. */
    void beginCall() {
        proposals = 0;
        lastProposal = "";
    }

    /** Returns what the applier has proposed last in the current call, or the empty text. */
    String lastProposal() {
        return lastProposal;
    }

    @Override
    public boolean isLeader() {
        return group.isLeader(id);
    }

    @Override
    public int term() {
        return group.term(id);
    }

    @Override
    public void propose(String command) {
        if (!isLeader()) {
            throw new IllegalStateException("raft.propose works only while raft.isLeader()");
        }
        if (command == null || command.isEmpty()) {
            throw new IllegalArgumentException("raft.propose needs a command that is not empty");
        }
        if (++proposals > PROPOSALS_PER_CALL_MAX) {
            throw new IllegalStateException(
                    "One call has proposed " + PROPOSALS_PER_CALL_MAX + " commands. Look for an endless loop");
        }
        lastProposal = command;
        group.propose(id, command);
    }

    @Override
    public int commitIndex() {
        return group.commitIndex(id);
    }

    @Override
    public String command(int index) {
        requireCommitted("command", index, snapshotIndex() + 1);
        return group.command(id, index);
    }

    @Override
    public int snapshotIndex() {
        return group.snapshotIndex(id);
    }

    @Override
    public String snapshot() {
        return group.snapshot(id);
    }

    /** Ignores a state that is not newer than the snapshot, because a snapshot from the leader may have come first. */
    @Override
    public void compact(int index, String state) {
        requireCommitted("compact", index, 0);
        if (state == null) {
            throw new IllegalArgumentException("raft.compact needs a state, not null");
        }
        if (index > snapshotIndex()) {
            group.compact(id, index, state);
        }
    }

    private void requireCommitted(String method, int index, int lowest) {
        if (index < lowest || index > commitIndex()) {
            throw new IndexOutOfBoundsException("raft." + method + " gets the index " + index
                    + ", but the snapshot ends at " + snapshotIndex() + ", and the commit index is " + commitIndex()
                    + (index > 0 && index < lowest ? ". A snapshot can arrive at any time" : ""));
        }
    }
}
