package io.ringleader.node.status;

import io.ringleader.gateway.DurationHistogram.Histogram;
import java.util.Optional;

/**
 * What proxies do at one node, for users and monitoring.
 *
 * @param proxies how many proxies have a link to this node
 * @param uncounted how many of these proxies are too old to report their commands
 * @param refusal why this node has refused a proxy in the last minute, if only an operator can change that
 * @param reads the reads that proxies have reported to this node. A proxy reports each command of its clients to one node
 * @param writes like {@code reads}
 */
public record LinkFacts(int proxies, int uncounted, Optional<String> refusal, Histogram reads, Histogram writes) {}
