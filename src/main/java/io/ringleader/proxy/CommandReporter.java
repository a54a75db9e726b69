package io.ringleader.proxy;

import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.gateway.link.LinkMessage.Answered;
import io.ringleader.gateway.session.ClientStats;
import java.util.List;

/**
 * Reports the commands of this proxy's clients to one node, for the status page. A node cannot count these commands itself,
 * because a pipeline or a transaction reaches it as other requests. A report is lost if its link breaks.
 */
final class CommandReporter {
    private final ClientStats stats;
    private Histogram reads;
    private Histogram writes;

    CommandReporter(ClientStats stats) {
        this.stats = stats;
        reads = stats.reads.copy();
        writes = stats.writes.copy();
    }

    /** Drops the report if no link takes it. Otherwise the page would later show many old commands in one second. */
    void tick(List<DialledLink> links) {
        Histogram allReads = stats.reads.copy();
        Histogram allWrites = stats.writes.copy();
        if (allReads.equals(reads) && allWrites.equals(writes)) {
            return;
        }
        Answered report = new Answered(allReads.since(reads), allWrites.since(writes));
        reads = allReads;
        writes = allWrites;
        links.stream()
                .filter(link -> link.isReached() && link.version() >= Answered.VERSION)
                .findFirst()
                .ifPresent(link -> link.send(report));
    }
}
