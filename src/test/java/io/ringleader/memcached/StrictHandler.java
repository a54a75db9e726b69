package io.ringleader.memcached;

import java.nio.charset.StandardCharsets;

/** A handler that accepts every burst of requests. It fails at each call that a test does not override. */
abstract class StrictHandler implements RequestHandler {
    private static AssertionError unexpected(String call) {
        return new AssertionError("The test expects no call of " + call + ".");
    }

    @Override
    public boolean beginLocal() {
        return true;
    }

    @Override
    public boolean begin(Request first, int commands) {
        return true;
    }

    @Override
    public void reply(byte[] bytes) {
        throw unexpected("answer: " + new String(bytes, StandardCharsets.US_ASCII));
    }

    @Override
    public void login(boolean accepted, byte[] answer) {
        throw unexpected("login");
    }

    @Override
    public void stats(String argument, StatsWriter writer) {
        throw unexpected("stats");
    }

    @Override
    public void version(VersionWriter writer) {
        throw unexpected("version");
    }

    @Override
    public void nodes(VersionWriter writer) {
        throw unexpected("nodes");
    }

    @Override
    public void administer(Administration administration) {
        throw unexpected("administer: " + administration);
    }

    @Override
    public void quit() {
        throw unexpected("quit");
    }

    @Override
    public void close(String reason) {
        throw unexpected("close: " + reason);
    }
}
