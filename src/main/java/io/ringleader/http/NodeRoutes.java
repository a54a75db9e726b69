package io.ringleader.http;

import io.ringleader.loop.Clock;
import io.ringleader.node.status.NodeFacts;
import java.io.IOException;
import java.util.function.Consumer;

/** Divides the requests to a node between its {@link Site} and its {@link Events}, and keeps its {@link History}. */
final class NodeRoutes implements HttpRoutes {
    private final History history = new History();
    private final SharedFacts<NodeFacts> node;
    private final Site site;
    private final Events events;

    NodeRoutes(int self, HttpPort.Surroundings surroundings, Clock clock, int requestsMax, Consumer<Runnable> threads) {
        node = new SharedFacts<>(surroundings.inspect(), clock);
        site = new Site(surroundings, node);
        events = new Events(self, surroundings, node, history, requestsMax * 3 / 4, threads);
    }

    @Override
    public void answer(String path, String accept, String origin, ReplyWriter writer)
            throws IOException, InterruptedException {
        if (path.equals(Events.OWN) || path.equals(Events.ALL)) {
            events.tell(path, origin, writer);
        } else {
            writer.send(site.reply(path, accept));
        }
    }

    @Override
    public void onStep() throws InterruptedException {
        node.await(History.STEP_MILLIS).ifPresent(history::add);
    }
}
