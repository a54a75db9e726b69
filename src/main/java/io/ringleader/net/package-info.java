/**
 * Connections as interfaces, so that the simulator can replace them. This package does not interpret the bytes that it
 * carries.
 *
 * <p>Read {@code Network}, {@code Connection} and {@code ConnectionHandler} first. {@code net.tcp} implements them with
 * sockets, and {@code net.peer} uses them for the links between nodes. These two packages do not know each other.
 */
package io.ringleader.net;
