package io.ringleader.memcached;

/**
 * Handles the requests of one connection, in the order in which they were sent. The replies must have the same order.
 * Called only from within {@link Protocol#consume}, on its thread.
 *
 * <p>Each request begins with a call of {@link #begin} or {@link #beginLocal}. If {@link #begin} returns true,
 * {@link #command} is called once for each of the announced commands. If {@link #beginLocal} returns true, the method
 * for this request is called, such as {@link #stats} or {@link #reply}. All these calls come within the same
 * {@code consume}.
 *
 * <p>The keys of a long {@code get} are passed in several bursts, each with its own {@link #begin}. After the last key
 * of every get, {@link #endOfKeys} is called. A wrong request with noreply causes only a call of {@link #suppressedError}.
 */
public interface RequestHandler {
    /** A result of {@link #beginLongGet}: the next {@code consume} must ask again. */
    long NOT_YET = -1;
    /** A result of {@link #beginLongGet}: the get has waited too long for memory. */
    long BUSY = -2;

    /** What a command needs from the store. */
    enum Kind {
        READ,
        WRITE
    }

    /**
     * Asks whether the handler accepts the next {@code commands} commands. If it does not, they stay in the input, and
     * the next {@code consume} asks again. A handler whose connection is closed returns false.
     *
     * @param first the first of these commands. All of them have the same kind
     */
    boolean begin(Request first, int commands);

    /**
     * Like {@link #begin}, for a request that does not cause a call of {@link #command}, such as stats, a login, quit
     * or a wrong request.
     */
    boolean beginLocal();

    /**
     * Asks for memory for a get whose line is longer than {@link ProtocolLimits#getLineMaxBytes}. Returns how long the line may be,
     * or {@link #NOT_YET}, or {@link #BUSY}.
     */
    default long beginLongGet() {
        return 0;
    }

    /** Called when this memory is no longer needed, perhaps more than once. */
    default void endLongGet() {}

    /**
     * Receives one command for one key, or flush_all. The request and its bytes are valid only during the call. The
     * handler may keep the {@link Request#reply} of the request.
     */
    void command(Request request);

    /**
     * Called when all keys of a get, gets, gat or gats line were passed. The reply to this line ends with
     * {@link Replies#END}.
     */
    void endOfKeys();

    /**
     * Receives a reply that is known immediately, such as an error. The reply may be empty if the client sent
     * noreply.
     */
    void reply(byte[] bytes);

    /** Called instead of {@link #reply} for an error that is not answered, because the client sent noreply. */
    default void suppressedError(byte[] error) {}

    /**
     * Called when a value was too large and is dropped. The reply to the client, if there is one, is a separate call.
     */
    default void tooLarge() {}

    /** Called when a client has logged in, with the name of its user. A call of {@link #login} follows. */
    default void user(String name) {}

    /**
     * Called when a client has tried to log in. The handler must send {@code reply} to the client. It may delay the
     * reply to a wrong password, and refuse all later requests until the reply is sent.
     */
    void login(boolean accepted, byte[] reply);

    /**
     * Answers {@code stats}. The argument is the second word of the line, or empty if the client wants the general
     * statistics. As in memcached, further words are ignored.
     *
     * @param writer writes the statistics in the client's protocol. The handler may still use it after this method has
     *     returned
     */
    void stats(String argument, StatsWriter writer);

    /** {@code version}. */
    void version(VersionWriter writer);

    /** {@code config get cluster}: list the nodes. */
    void nodes(VersionWriter writer);

    /**
     * Receives a command about this server. But if the command is an {@link Administration.FixedReply}, {@link #reply} is
     * called instead, with the fixed line. After a {@code watch}, no more requests are read.
     */
    void administer(Administration administration);

    /** Called when a binary quit was read. The call of {@link #quit} may still have to wait for {@link #beginLocal}. */
    default void announceQuit() {}

    /** Called for {@code quit}. Closes the connection after all earlier replies. Nothing is read any more. */
    void quit();

    /**
     * Called when the client does not speak this protocol, or must log in but sends other requests. Closes the
     * connection after all earlier replies, without another reply. Nothing is read any more. The reason is a sentence
     * for the log.
     */
    void close(String reason);
}
