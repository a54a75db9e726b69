/**
 * Messages between nodes: how they are encoded and collected into frames, and which other nodes there are.
 *
 * <p>Read {@code PeerCodec} first, then {@code Outbox} and {@code Relay}, which send. {@code OwnIdentity} says who this
 * process is, and {@code PeerDirectory} whom it dials. {@code Gossip} spreads the facts that {@code VersionAgreement},
 * {@code SettingsAgreement} and {@code RevertGuard} need, and {@code NodesKeeper} saves them. Read {@code Inbox} last: it
 * gives each message to its receiver.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.peer;
