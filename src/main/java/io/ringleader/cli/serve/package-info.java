/**
 * The commands serve and proxy, which check their flags and start a {@code NodeProcess} or a {@code ProxyProcess}.
 *
 * <p>Read {@code ServeCommand} first, then {@code ProxyCommand}. {@code SingleNode}, {@code ListenOptions}, {@code Daemon} and
 * {@code MemcachedFlags} handle the flags of a node without a configuration file. Read {@code Launch} last: it chooses the heap
 * before the node starts.
 */
package io.ringleader.cli.serve;
