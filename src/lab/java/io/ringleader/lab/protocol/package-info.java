/** Parses the replies of the text protocol, for the clients on real sockets and in the simulator. */
package io.ringleader.lab.protocol;
