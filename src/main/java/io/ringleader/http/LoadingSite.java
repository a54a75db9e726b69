package io.ringleader.http;

import io.ringleader.loop.Clock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Answers for a node that loads its new partitions. Without an answer to {@code /livez}, a supervisor would kill the node, and
 * the load would begin again during the outage. Any thread may use this class.
 */
final class LoadingSite implements HttpRoutes {
    /** A longer load counts as hung. */
    private static final long LOAD_MAX_MINUTES = 10;

    private final Clock clock;
    private final long beganNanos;

    LoadingSite(Clock clock) {
        this.clock = clock;
        beganNanos = clock.monotonicNanos();
    }

    @Override
    public void answer(String path, String accept, String origin, ReplyWriter writer) throws IOException {
        writer.send(reply(path));
    }

    HttpReply reply(String path) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - beganNanos);
        return path.equals("/livez") && seconds < TimeUnit.MINUTES.toSeconds(LOAD_MAX_MINUTES)
                ? HttpReply.text(200, "alive")
                : HttpReply.text(503, "this node has been loading its new partitions for " + seconds + " s");
    }
}
