package io.ringleader.driver;

import java.io.IOException;

/** Work for the thread that owns some state. An exception stops the replica. */
interface Task {
    void run() throws IOException;
}
