package io.ringleader.gateway.session;

/** Knows the user of one connection. Delays the reply to a wrong password, which slows down guessing. */
final class Login {
    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final LocalReplies localReplies;
    private final OpenSession session;

    private String user = "";
    private int failures;
    private boolean isDelaying;
    /** Whether the node has noticed that this client sends commands without a login. */
    private boolean isReported;

    Login(SessionParts parts, OpenSession session) {
        this.session = session;
        services = parts.services;
        client = parts.client;
        queue = parts.queue;
        localReplies = parts.localReplies;
    }

    /** Returns the name of the user; empty before a login. */
    String user() {
        return user;
    }

    void setUser(String name) {
        user = name;
    }

    /** Whether the reply to a wrong password is being delayed. Meanwhile the session reads no commands. */
    boolean isDelaying() {
        return isDelaying;
    }

    void onAttempt(boolean accepted, byte[] reply) {
        services.stats().onLogin(accepted);
        services.admission().onLogin(session, accepted, client.lastInputNanos());
        if (accepted) {
            queue.addLine(reply);
            return;
        }
        long number = queue.tail();
        queue.add(Command.Type.LINE);
        isDelaying = true;
        services.loop().schedule(ClientLimit.loginPauseNanos(failures++), () -> {
            isDelaying = false;
            localReplies.setReply(number, reply);
        });
    }

    /**
     * Counts a command if there are passwords, but the client has not logged in. If logins are optional for all clients, logs the
     * first such command. The trusted clients of a proxy are not logged, because they are never meant to log in.
     */
    void countIfAnonymous() {
        if (services.credentials().isPresent() && user.isEmpty()) {
            services.stats().onUnauthenticated();
            if (!isReported && !services.credentials().get().areRequired()) {
                isReported = true;
                services.admission().report("Serving", session, "It has not logged in.", client.lastInputNanos());
            }
        }
    }
}
