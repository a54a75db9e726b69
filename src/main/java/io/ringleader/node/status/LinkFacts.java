package io.ringleader.node.status;

import io.ringleader.gateway.DurationHistogram.Histogram;
import java.util.Optional;

/**
 * What proxies do at one node, for users and monitoring.
 *
 * @param proxies how many proxies have a link to this node
 * @param refusal why this node has refused a proxy in the last minute, if only an operator can change that
 * @param reads how long this node took for the reads of proxies. A read that a proxy repeats may count twice
 * @param writes like {@code reads}, but for writes and for the entries of transactions
 */
public record LinkFacts(int proxies, Optional<String> refusal, Histogram reads, Histogram writes) {}
