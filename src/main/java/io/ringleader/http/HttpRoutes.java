package io.ringleader.http;

import java.io.IOException;

/** What an {@link HttpPort} serves. Any thread may use it. */
interface HttpRoutes {
    /** Answers a GET or a HEAD, with the given headers Accept and Origin. The origin may be null. */
    void answer(String path, String accept, String origin, ReplyWriter writer) throws IOException, InterruptedException;

    /** Called every {@link History#STEP_MILLIS}. */
    default void onStep() throws InterruptedException {}
}
