package io.ringleader.memcached;

import java.nio.charset.StandardCharsets;

/**
 * The login of one connection of the binary protocol, by SASL with the mechanism PLAIN. The client sends the name and
 * password in the login request, or in a second request, which is called a step. Only the loop of the connection uses
 * this class.
 *
 * <p>Two details are as in memcached. A client that begins another login is logged out until the new login succeeds.
 * The name of the mechanism in a step is ignored.
 */
final class SaslLogin {
    private static final String PLAIN = "PLAIN";
    private static final int MECHANISM_MAX_BYTES = 32;

    private final Credentials credentials;
    private boolean started;
    private boolean accepted;

    SaslLogin(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Whether the client may send this request now. The opcode is null if it is unknown. */
    boolean allows(Opcode opcode) {
        return accepted || !credentials.areRequired() || (opcode != null && opcode.isForAll());
    }

    /**
     * Returns why a login request is refused because of its length; {@link BinaryStatus#OK} if it is not refused.
     * Without this limit, a client that has not logged in could fill much memory.
     */
    static BinaryStatus refusal(int mechanismBytes, long messageBytes) {
        if (mechanismBytes > MECHANISM_MAX_BYTES) {
            return BinaryStatus.INVALID;
        }
        return messageBytes > ProtocolLimits.CREDENTIALS_MAX_BYTES ? BinaryStatus.TOO_LARGE : BinaryStatus.OK;
    }

    /** Answers a complete login request. It consists of the name of the mechanism, followed by the message. */
    void take(
            Opcode opcode,
            int opaque,
            byte[] buffer,
            int mechanismAt,
            int mechanismBytes,
            int messageBytes,
            RequestHandler handler) {
        if (opcode == Opcode.SASL_LIST) {
            handler.reply(BinaryReplies.text(opcode, opaque, PLAIN));
            return;
        }
        boolean step = opcode == Opcode.SASL_STEP;
        accepted = false;
        if (!step) {
            String mechanism = new String(buffer, mechanismAt, mechanismBytes, StandardCharsets.ISO_8859_1);
            started = mechanism.equalsIgnoreCase(PLAIN);
            if (started && messageBytes == 0) {
                handler.reply(BinaryStatus.AUTH_CONTINUE.response(opcode, opaque));
                return;
            }
        }
        accepted = started && credentials.acceptPlain(buffer, mechanismAt + mechanismBytes, messageBytes);
        if (accepted) {
            // the user's name is between the first and the second NUL
            String message = new String(buffer, mechanismAt + mechanismBytes, messageBytes, StandardCharsets.UTF_8);
            handler.user(message.split("\0")[1]);
        }
        // As in memcached, a client that sent a wrong password in a step may send another step. But a client that sent
        // a wrong password in a login request must send a new login request.
        started = step ? started : accepted;
        byte[] reply = accepted
                ? BinaryReplies.text(opcode, opaque, "Authenticated")
                : BinaryStatus.AUTH_FAILURE.response(opcode, opaque);
        handler.login(accepted, reply);
    }
}
