package io.ringleader.proxy;

import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.gateway.link.LinkMessage.Answered;
import io.ringleader.gateway.session.ClientStats;
import java.util.List;

/**
 * Reports the commands of this proxy's clients to one node, for the status page. A node cannot count these commands itself,
 * because a pipeline or a transaction reaches it as other requests. A report is lost if its link breaks.
 *
 * <p>Nodes of release 1.3.0 count the requests of proxies themselves. While the proxy reaches such a node, it reports nothing, so
 * that no command counts twice.
 */
final class CommandReporter {
    interface Link {
        boolean isReached();

        int version();

        void send(LinkMessage message);
    }

    private final ClientStats stats;
    private Histogram reads;
    private Histogram writes;

    CommandReporter(ClientStats stats) {
        this.stats = stats;
        reads = stats.reads.copy();
        writes = stats.writes.copy();
    }

    /** Drops the report if no link takes it. Otherwise the page would later show many old commands in one second. */
    void tick(List<? extends Link> links) {
        Histogram allReads = stats.reads.copy();
        Histogram allWrites = stats.writes.copy();
        if (allReads.equals(reads) && allWrites.equals(writes)) {
            return;
        }
        Answered report = new Answered(allReads.since(reads), allWrites.since(writes));
        reads = allReads;
        writes = allWrites;
        List<? extends Link> reached = links.stream().filter(Link::isReached).toList();
        if (!reached.isEmpty() && reached.stream().allMatch(link -> link.version() >= Answered.VERSION)) {
            reached.getFirst().send(report);
        }
    }
}
