package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Message;
import io.ringleader.lab.project.Rules.Request;

/**
 * A message in flight.
 *
 * @param request the message itself, or the request that the message answers
 * @param caller the server that has sent the request. After a restart, a server gets no replies to earlier requests
 */
record Packet(int from, int to, Message message, Request request, Server caller) {
    Packet reply(Message reply) {
        return new Packet(to, from, reply, request, caller);
    }
}
