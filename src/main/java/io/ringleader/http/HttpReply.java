package io.ringleader.http;

import java.nio.charset.StandardCharsets;

/** The reply to a request. The array must not be changed. */
record HttpReply(int status, String type, byte[] body) {
    static HttpReply text(int status, String text) {
        return new HttpReply(status, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
