/** How commands talk to the nodes of a cluster, through the port for clients. */
package io.ringleader.cli.client;
