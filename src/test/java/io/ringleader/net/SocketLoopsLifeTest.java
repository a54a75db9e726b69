package io.ringleader.net;

/** Connections and loops end in the same way if socket loops read and write the sockets. */
class SocketLoopsLifeTest extends SelectorLoopLifeTest {
    @Override
    int socketLoops() {
        return 2;
    }
}
