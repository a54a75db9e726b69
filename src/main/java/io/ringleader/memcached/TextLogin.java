package io.ringleader.memcached;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a connection of the text protocol until its client has logged in. As in memcached, a login is a {@code set} of
 * any key whose value is the user's name, a space and the password. After the login, {@link TextProtocol} reads the
 * connection.
 *
 * <p>Before the login, every command except {@code version} is refused. If a refused command such as {@code add} has a
 * value, the value is not skipped. It is read as the next command, so it usually causes a second error. A line that is
 * too short for any login closes the connection.
 *
 * <p>If logins are optional, the first command other than {@code stats} and {@code version} decides. It is
 * a login if it is a {@code set} whose value begins with the name of a user and a space. If a trusted local client adds {@code noreply}, the password
 * must be right, too, because the client would not learn that its value was dropped. Otherwise the client is served
 * without a login.
 *
 * <p>Each connection has its own object, which only the loop of the connection uses.
 */
final class TextLogin implements Protocol {
    private static final byte[] UNAUTHENTICATED = line("CLIENT_ERROR unauthenticated");
    private static final byte[] FAILURE = line("CLIENT_ERROR authentication failure");

    private static final byte[] TOO_LONG = line("CLIENT_ERROR auth token too long");
    private static final byte[] BAD_END = line("CLIENT_ERROR bad command line termination");
    private static final byte[] BAD_TOKEN = line("CLIENT_ERROR bad authentication token format");

    private static final byte[] SET = "set".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOREPLY = "noreply".getBytes(StandardCharsets.US_ASCII);
    private static final int LINE_BYTES_MAX = 2048;
    /** memcached closes the connection if a line is shorter than this, because such a line cannot begin a login. */
    private static final int LINE_BYTES_MIN = 6;

    private static final int LINE_END_BYTES = 2;

    private final Credentials credentials;
    private final Protocol commands;
    private final Words words = new Words();
    /** Whether {@link #commands} reads all further commands. */
    private boolean accepted;

    private boolean isLineRefused;
    private boolean closed;
    /** Whether the last line was a {@code set} with {@code noreply}. */
    private boolean noreply;

    TextLogin(Credentials credentials, Protocol commands) {
        this.credentials = credentials;
        this.commands = commands;
    }

    @Override
    public int consume(ByteBuffer in, RequestHandler handler) {
        if (closed) {
            in.position(in.limit());
            return 0;
        }
        while (!accepted) {
            byte[] array = in.array();
            int start = in.arrayOffset() + in.position();
            int end = start + in.remaining();
            int newline = indexOf((byte) '\n', array, start, end);
            if (newline == end && in.remaining() <= LINE_BYTES_MAX) {
                return in.hasRemaining() ? in.remaining() + 1 : 0;
            }
            boolean hopeless = isLineRefused || newline == end || newline - start < LINE_BYTES_MIN;
            int tokenBytes = hopeless ? -1 : tokenBytes(array, start, newline);
            int lineBytes = newline + 1 - start;
            boolean login = tokenBytes >= 0 && tokenBytes <= ProtocolLimits.CREDENTIALS_MAX_BYTES;
            int neededBytes = login ? lineBytes + tokenBytes + LINE_END_BYTES : lineBytes;
            if (!hopeless && in.remaining() < neededBytes) {
                return neededBytes;
            }
            if (!credentials.areRequired() && !(login && isMeantAsLogin(array, newline + 1, tokenBytes))) {
                accepted = hopeless || !mayPrecedeLogin(verbOf(array, start, newline));
                if (!accepted && !passOn(in, lineBytes, handler)) {
                    return 0;
                }
                continue;
            }
            if (!handler.beginLocal()) {
                return 0;
            }
            if (newline == end && !isLineRefused) {
                isLineRefused = true;
                handler.reply(Replies.lineTooLong(LINE_BYTES_MAX));
                continue;
            } else if (hopeless) {
                in.position(in.limit());
                closed = true;
                handler.close("A client that has not logged in sent what cannot be a login.");
                return 0;
            }
            in.position(in.position() + neededBytes);
            if (verbOf(array, start, newline) == Verb.VERSION) {
                // Load balancers ask for the version to see whether the node serves, so this needs no login.
                handler.version(TextReplies::version);
            } else if (!login) {
                handler.reply(tokenBytes < 0 ? UNAUTHENTICATED : TOO_LONG);
            } else {
                take(array, newline + 1, tokenBytes, handler);
            }
        }
        return commands.consume(in, handler);
    }

    @Override
    public boolean refuseValue() {
        return commands.refuseValue();
    }

    private static Verb verbOf(byte[] array, int start, int newline) {
        int end = array[newline - 1] == '\r' ? newline - 1 : newline;
        return Verb.of(array, start, Words.skipWord(array, start, end) - start);
    }

    private static boolean mayPrecedeLogin(Verb verb) {
        return verb == Verb.STATS || verb == Verb.VERSION;
    }

    private boolean isMeantAsLogin(byte[] array, int from, int length) {
        int space = indexOf((byte) ' ', array, from, from + length);
        if (space == from + length) {
            return false;
        }
        byte[] name = Arrays.copyOfRange(array, from, space);
        return noreply && credentials.trustsLocalClients()
                ? credentials.accept(name, Arrays.copyOfRange(array, space + 1, from + length))
                : credentials.knows(name);
    }

    /** Lets {@link #commands} read only the next line. Returns whether the handler has accepted it. */
    private boolean passOn(ByteBuffer in, int lineBytes, RequestHandler handler) {
        int limit = in.limit();
        in.limit(in.position() + lineBytes);
        commands.consume(in, handler);
        boolean isRead = !in.hasRemaining();
        in.limit(limit);
        return isRead;
    }

    /**
     * Returns how many bytes the value with the name and the password will have, according to the line; -1 if the line
     * does not begin a login.
     */
    private int tokenBytes(byte[] array, int start, int newline) {
        int end = array[newline - 1] == '\r' ? newline - 1 : newline;
        words.split(array, start, end);
        boolean set = words.count() >= 5
                && words.start(0) == start
                && Arrays.equals(array, start, start + words.length(0), SET, 0, SET.length)
                && words.parseUint32(4);
        int announced = set ? (int) Math.min(words.number(), ProtocolLimits.CREDENTIALS_MAX_BYTES + 1) : -1;
        noreply = set && words.lastIs(NOREPLY);
        words.release();
        return announced;
    }

    private void take(byte[] array, int from, int length, RequestHandler handler) {
        int end = from + length;
        int space = indexOf((byte) ' ', array, from, end);
        if (array[end] != '\r' || array[end + 1] != '\n') {
            handler.reply(BAD_END);
            return;
        }
        if (space == end) {
            handler.reply(BAD_TOKEN);
            return;
        }
        byte[] name = Arrays.copyOfRange(array, from, space);
        accepted = credentials.accept(name, Arrays.copyOfRange(array, space + 1, end));
        if (accepted) {
            handler.user(new String(name, StandardCharsets.UTF_8));
        }
        handler.login(accepted, accepted ? Replies.STORED : FAILURE);
    }

    private static int indexOf(byte wanted, byte[] array, int from, int to) {
        int at = from;
        while (at < to && array[at] != wanted) {
            at++;
        }
        return at;
    }

    private static byte[] line(String text) {
        return (text + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
}
