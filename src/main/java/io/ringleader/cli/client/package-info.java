/**
 * How commands talk to the nodes of a cluster, through the port for clients.
 *
 * <p>Read {@code NodeTarget}, {@code NodeConnection} and {@code NodeReport} first: they are the address of one node,
 * the connection to it, and its statistics. {@code ClusterOption} names a cluster, and {@code Members} finds its nodes.
 * {@code Patience} decides how long a command waits for a silent node.
 * Then read {@code AnyNode}, which repeats a failed call, and {@code RingClient}, which reads and changes the ring and
 * the settings. {@code Outside} lets the simulator replace sockets, time and threads.
 */
package io.ringleader.cli.client;
