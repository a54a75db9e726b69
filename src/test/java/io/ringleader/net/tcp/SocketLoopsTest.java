package io.ringleader.net.tcp;

/** All promises about the transfer of bytes also hold if socket loops read and write the sockets. */
class SocketLoopsTest extends SelectorLoopTest {
    @Override
    int socketLoops() {
        return 2;
    }
}
