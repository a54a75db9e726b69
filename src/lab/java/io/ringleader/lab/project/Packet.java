package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Message;
import io.ringleader.lab.project.Rules.Request;
import java.util.Optional;

/**
 * A message in flight.
 *
 * @param request the message itself, or the request that the message answers
 * @param caller the server that has sent the request. After a restart, a server gets no replies to earlier requests. Null
 *     if the judge has sent the request
 * @param snapshot the snapshot that comes with an AppendEntries
 */
record Packet(int from, int to, Message message, Request request, Server caller, Optional<Snapshot> snapshot) {
    Packet reply(Message reply) {
        return new Packet(to, from, reply, request, caller, Optional.empty());
    }

    /** Returns the paper's name of the message. */
    String kind() {
        return snapshot.isPresent() ? "InstallSnapshot" : message.getClass().getSimpleName();
    }
}
