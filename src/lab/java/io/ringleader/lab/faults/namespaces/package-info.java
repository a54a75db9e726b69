/**
 * Runs clusters of real nodes on a real network, and breaks this network. Each node is a process in a network namespace
 * of its own. This needs Linux, root and the program {@code ip}. Faults that lose or delay packets also need
 * {@code tc}.
 */
package io.ringleader.lab.faults.namespaces;
