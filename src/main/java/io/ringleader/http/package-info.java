/**
 * The HTTP port of a node: metrics for Prometheus, health for load balancers, and a page that shows the cluster. It is
 * read-only.
 *
 * <p>Read {@code HttpPort} first, which passes each request to {@code Site} or {@code Events}. {@code Site} serves
 * {@code Metrics} and the {@code StatusPage}, and gets the state of the node from {@code SharedFacts}. {@code Events}
 * gives each client an {@code EventStream}, whose messages come from a {@code LiveFeed} for this node or a
 * {@code RemoteFeed} for another node. Read {@code ArrivingRequests} last: it protects the port from slow clients.
 */
package io.ringleader.http;
