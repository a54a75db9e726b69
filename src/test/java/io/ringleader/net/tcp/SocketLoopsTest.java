package io.ringleader.net.tcp;

import org.junit.jupiter.api.Tag;

/** All promises about the transfer of bytes also hold if socket loops read and write the sockets. */
@Tag("slow")
class SocketLoopsTest extends SelectorLoopTest {
    @Override
    int socketLoops() {
        return 2;
    }
}
