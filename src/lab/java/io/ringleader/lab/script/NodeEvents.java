package io.ringleader.lab.script;

import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;

/** Receives the events of the nodes under test, for example to write a trace or to check the nodes. */
public interface NodeEvents {
    /** The node has started with the state on its disk. */
    default void started(RaftNode node) {}

    /** The node has crashed, and has lost what was not durable. */
    default void crashed(RaftNode node) {}

    /** The code of the node has failed, so the node is about to crash. Only {@linkplain Variant variants} do this. */
    default void failed(RaftNode node, String reason) {}

    /** The replica of the node was removed from the group and is deleted. */
    default void removed(RaftNode node) {}

    /** A message of another node is about to arrive. */
    default void receives(RaftNode node, Message message) {}

    /**
     * A client has proposed a command. If the node has accepted the command, the command is the last entry of its log.
     */
    default void proposed(RaftNode node, String command, Raft.Proposed outcome) {}

    /** A client is about to ask the node for a read. */
    default void readAsked(RaftNode node, long readId) {}

    /**
     * The node has sent a message to another node. A message that waits for the disk is reported only after this wait.
     */
    default void sent(RaftNode node, Message message) {}

    /**
     * The node has received a message that it had sent to itself. The message was held back until all earlier writes
     * were durable.
     */
    default void sentToSelf(RaftNode node, Message message) {}

    /** A record was written, and is not durable yet. */
    default void written(RaftNode node, Durable durable) {}

    default void durable(RaftNode node, Durable durable) {}

    default void applied(RaftNode node, Entry entry) {}

    default void restored(RaftNode node, SnapshotPoint snapshot) {}

    default void roleChanged(RaftNode node, Effects.RoleChange change) {}

    default void refused(RaftNode node, Effects.Refusal refusal) {}

    default void readServed(RaftNode node, Effects.Read read) {}

    default void readRefused(RaftNode node, long readId) {}
}
