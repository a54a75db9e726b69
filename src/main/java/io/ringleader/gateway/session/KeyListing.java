package io.ringleader.gateway.session;

import io.ringleader.loop.Loop;
import io.ringleader.memcached.Administration;
import io.ringleader.memcached.Replies;
import io.ringleader.net.Connection;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Sends a client the list of keys or items that it has requested. The list is made in pieces: the next piece is made
 * only when the client has read the previous piece. So even the list for a slow client takes only the memory of a
 * single piece.
 */
final class KeyListing {
    /**
     * If a client reads no piece of its list for this long, it is disconnected, because other clients may be waiting
     * for their lists. At intervals of the same length, the node checks whether the client has read a piece since the
     * previous check. So a client that stops reading may stay connected for up to two intervals.
     */
    private static final long STUCK_NANOS = 30_000_000_000L;

    /**
     * If a backup reads nothing from a connection for this long, the connection is closed. The time is long, because a
     * backup first opens all its connections, one for each replica, and then reads one partition after the other. So
     * the connections for the last partition have to wait until all other partitions were read.
     */
    private static final long BACKUP_STUCK_NANOS = 3_600_000_000_000L;

    /** A {@code cachedump} tries again at this interval while another list is being made. */
    private static final long TURN_NANOS = 10_000_000L;

    private static final byte[] BUSY =
            "BUSY currently processing crawler request\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TOO_MANY_BACKUPS =
            "SERVER_ERROR too many backups read this partition, try again later\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private final Loop loop;
    private final NodeOnlyCommands node;
    private final Connection connection;
    /**
     * Lets the session send what can be sent now. Called after each piece of a list, and when a waiting list begins.
     */
    private final Runnable onChange;

    /** Receives the last line of the list, or the line that refuses it. */
    private Consumer<byte[]> reply;
    /** Null while no list is being sent. */
    private KeyListSource source;

    /** How many lists have ended. */
    private int lists;

    private boolean pieceAsked;
    /** Whether this list waits until the list of another client has ended. */
    private boolean waiting;
    /** Bytes to be written before the first line; null once they are written. */
    private byte[] head;

    private long piecesTaken;

    KeyListing(Loop loop, NodeOnlyCommands node, Connection connection, Runnable onChange) {
        this.loop = loop;
        this.node = node;
        this.connection = connection;
        this.onChange = onChange;
    }

    /** Begins the list for {@code lru_crawler metadump}, or answers that another list is being made. */
    void begin(Consumer<byte[]> lastLine) {
        reply = lastLine;
        source = node.beginMetadump().orElse(null);
        if (source == null) {
            reply.accept(BUSY);
            return;
        }
        head = Replies.OK;
        giveUpIfStuck(STUCK_NANOS);
    }

    /** Begins to send all current items of the partition, or answers that too many backups are reading them. */
    void beginBackup(Administration.Backup backup, Consumer<byte[]> lastLine) {
        reply = lastLine;
        source = node.beginBackup(backup).orElse(null);
        if (source == null) {
            reply.accept(TOO_MANY_BACKUPS);
            return;
        }
        head = new byte[0];
        giveUpIfStuck(BACKUP_STUCK_NANOS);
    }

    /**
     * Begins the list for {@code stats cachedump}. This command has no reply for "busy", so it waits until no other
     * list is being made.
     */
    void beginCachedump(long limit, Consumer<byte[]> lastLine) {
        reply = lastLine;
        head = new byte[0];
        waiting = true;
        awaitTurn(limit);
    }

    private void awaitTurn(long limit) {
        if (!waiting) {
            return; // the connection was closed meanwhile
        }
        source = node.beginCachedump(limit).orElse(null);
        if (source == null) {
            loop.schedule(TURN_NANOS, () -> awaitTurn(limit));
            return;
        }
        waiting = false;
        giveUpIfStuck(STUCK_NANOS);
        loop.execute(onChange);
    }

    /**
     * Closes the connection if the client reads no piece of the current list for this long. A client that waits for a piece is not stuck.
     *
     * <p>The scheduled task identifies the list by its number, and does not refer to the {@link KeyListSource}. Suppose a backup
     * ends after a minute: the task stays in the loop for the rest of the hour, and would keep the items of the backup
     * in memory.
     */
    private void giveUpIfStuck(long nanos) {
        int watched = lists;
        long piecesThen = piecesTaken;
        loop.schedule(nanos, () -> {
            boolean goesOn = source != null && lists == watched;
            if (goesOn && piecesTaken == piecesThen && !pieceAsked) {
                connection.close("it did not read the list that it had asked for");
            } else if (goesOn) {
                giveUpIfStuck(nanos);
            }
        });
    }

    boolean isSending() {
        return source != null;
    }

    /** Makes the next piece if the client has read all earlier pieces. */
    void sendNext() {
        boolean due = source != null && !pieceAsked && connection.pendingOutputBytes() == 0;
        if (due) {
            pieceAsked = true;
            source.next(this::take);
        }
    }

    void take(byte[] piece, byte[] end) {
        pieceAsked = false;
        if (source == null) {
            return; // the connection was closed meanwhile
        }
        // Some programs read until a reply ends in OK, and would miss a list that comes later. So OK is sent together
        // with the first line, as by memcached. The first piece is empty if the first partition has no items.
        if (head != null && (piece.length > 0 || end != null)) {
            connection.write(head, 0, head.length);
            head = null;
        }
        piecesTaken++;
        if (piece.length > 0) {
            connection.write(piece, 0, piece.length);
        }
        if (end != null) {
            end();
            reply.accept(end);
        }
        onChange.run();
    }

    /** Ends the list early, with this line. The caller must begin no further list, because a piece may still be on its way. */
    void abort(byte[] lastLine) {
        end();
        reply.accept(lastLine);
    }

    /** Ends the list. Also called when the connection is closed. */
    void end() {
        waiting = false;
        if (source != null) {
            source.end();
            source = null;
            lists++;
        }
    }
}
