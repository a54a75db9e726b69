package io.ringleader.gateway.session;

import java.util.Optional;

/** Creates the basic parts of one session, on which all other classes of the session work. */
final class SessionParts {
    final ClientServices services;
    final NodeQueries queries;
    /** Empty in a proxy. */
    final Optional<NodeCommands> node;
    /** Lets the session continue. A class runs it after each event that may have made a reply or a command ready. */
    final Runnable wakeSession;

    final CommandQueue queue;
    final ClientConnection client;
    final CurrentStep step;
    final Answers answers;
    final StepRoom room;
    final CommandDeadline deadline;
    final Cancellation cancellation;
    final Outcomes outcomes;
    final QuietGets quietGets;
    final EarlierWrites earlierWrites;

    SessionParts(ClientServices services, NodeQueries queries, Optional<NodeCommands> node, Runnable wakeSession) {
        this.services = services;
        this.queries = queries;
        this.node = node;
        this.wakeSession = wakeSession;
        queue = new CommandQueue(services.memory().reader, services.stats());
        client = new ClientConnection(services, queue);
        step = new CurrentStep(queue, services.order());
        answers = new Answers(client, services, queue, wakeSession);
        room = new StepRoom(client, services, queue, answers, step.together);
        deadline = new CommandDeadline(services, client, queue);
        cancellation = new Cancellation(client, queue, step);
        outcomes = new Outcomes(services.stats(), queue, answers, cancellation, wakeSession);
        quietGets = new QuietGets(services, client, queue, wakeSession);
        earlierWrites = new EarlierWrites(services, queue, wakeSession);
    }
}
