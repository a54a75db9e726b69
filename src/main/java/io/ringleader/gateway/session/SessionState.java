package io.ringleader.gateway.session;

/**
 * The state of a session, for statistics and for choosing which connections to close.
 *
 * @param number the number of the session, which {@code watch} also shows in its lines
 * @param owing whether there are unanswered commands or unsent replies
 * @param lastCommandNanos when the client last sent something
 */
public record SessionState(int number, String remoteAddress, boolean watching, boolean owing, long lastCommandNanos) {}
