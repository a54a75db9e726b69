/**
 * The commands serve and proxy, which give one node or proxy its real threads, clocks, sockets and files.
 *
 * <p>Read {@code ServeCommand} first, then {@code NodeProcess}, which runs the node. {@code Resources},
 * {@code Descriptors} and {@code Threads} fit the node to the heap, the file descriptors and the processors.
 * {@code SingleNode}, {@code ListenOptions}, {@code Daemon} and {@code MemcachedFlags} handle the flags of a node
 * without a configuration file. Read {@code Launch} last, with {@code Machine} and {@code HeapNote}: it chooses the
 * heap before the node starts. {@code ProxyCommand} and {@code ProxyProcess} run a proxy.
 */
package io.ringleader.cli.serve;
