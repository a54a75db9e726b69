package io.ringleader.net.tcp;

import org.junit.jupiter.api.Tag;

/** Connections and loops end in the same way if socket loops read and write the sockets. */
@Tag("slow")
class SocketLoopsLifeTest extends SelectorLoopLifeTest {
    @Override
    int socketLoops() {
        return 2;
    }
}
