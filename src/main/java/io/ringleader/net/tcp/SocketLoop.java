package io.ringleader.net.tcp;

import java.nio.ByteBuffer;

/**
 * A loop that polls, reads and writes some sockets of a {@link TcpNetwork}, and the ways between this loop and the loop
 * of the handlers. See {@link HandedSocket}.
 */
final class SocketLoop {
    final SelectorLoop loop;
    final Mail toSockets;
    final Mail toHandlers;
    final ReadAhead readAhead;
    /** For {@link ShortOutput#writeTo}. */
    final ByteBuffer scratch = ByteBuffer.allocateDirect(ShortOutput.BYTES);
    /** How many sockets the loop has. Only the loop of the handlers uses this field. */
    int sockets;

    SocketLoop(SelectorLoop loop, SelectorLoop handlers, int readAheadBytes) {
        this.loop = loop;
        toSockets = new Mail(handlers, loop);
        toHandlers = new Mail(loop, handlers);
        readAhead = new ReadAhead(readAheadBytes);
    }
}
