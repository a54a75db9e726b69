package io.ringleader.net.tcp;

/** Connections and loops end in the same way if socket loops read and write the sockets. */
class SocketLoopsLifeTest extends SelectorLoopLifeTest {
    @Override
    int socketLoops() {
        return 2;
    }
}
