package io.ringleader.gateway.session;

import io.ringleader.budget.Budget;
import io.ringleader.memcached.Request;
import io.ringleader.memcached.RequestHandler;
import java.nio.ByteBuffer;

/**
 * Admits the requests of one connection to memory. A request that has no room stays in the input buffer, and the session
 * stops reading from the connection, unless it {@linkplain AbandonDetector#watchesForEnd watches for the end}. So TCP slows down
 * a client that sends faster than it is served, or does not read its replies. If a request has waited for the command
 * timeout, it is admitted without memory, and gets an error.
 */
final class ClientBackpressure implements Budget.Waiter {
    /** If the commands in the queue take this much memory, the session reads no more. */
    private static final int QUEUE_MAX_BYTES = 1 << 20;
    /** A part of a {@link DividedGet} has room for one burst of keys of this size: 1 MiB by default. */
    private static final long PART_BYTES_PER_KEY = 1 << 10;
    /** The largest size of a command for one key of a get or gat. */
    private static final int KEY_COMMAND_BYTES = 270;
    /** A longer request is read ahead only if its command would have room. */
    private static final int LONG_REQUEST_BYTES = 64 << 10;

    private enum RequestType {
        /** One command, or the keys of one line. */
        COMMANDS,
        /** A request that needs no partition, such as {@code stats}. */
        LOCAL,
        /** A long request of which only a part has arrived. */
        INCOMPLETE,
        /** A get that waits for its {@link LongGetMemory}. */
        LONG_GET
    }

    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final CurrentStep step;
    private final ReplyMemory replyMemory;
    private final Runnable wakeSession;
    private final ErrorReplies errorReplies;
    private final Login login;
    private final AbandonDetector abandonDetector;
    private final QuietGets quietGets;
    private final CommandDeadline deadline;
    /** For the commands in the queue. */
    private final Budget.Claim claim;
    /** The most that the keys of one request count in the budget. The reserve has room for this much. */
    private final long partMaxBytes;

    // The request that has asked for admission last
    private RequestType type = RequestType.COMMANDS;
    private int commands;
    /** The most that the request can count in the budget. */
    private long bytes;
    /** See {@link #admitCommands}. */
    private int partition;

    private long keyHash;
    private boolean isWrite;
    /** The {@link #stripe} of the first request of the queue. */
    private int firstStripe;
    /** Whether the request has waited too long for memory. */
    private boolean isRefusing;

    /** Null unless the session reads a long get. */
    private LongGetMemory longGet;

    ClientBackpressure(SessionParts parts, ErrorReplies errorReplies, Login login, AbandonDetector abandonDetector) {
        this.errorReplies = errorReplies;
        this.login = login;
        this.abandonDetector = abandonDetector;
        services = parts.services;
        client = parts.client;
        queue = parts.queue;
        step = parts.step;
        replyMemory = parts.replyMemory;
        quietGets = parts.quietGets;
        deadline = parts.deadline;
        wakeSession = parts.wakeSession;
        claim = services.memory().commands.claim(this);
        partMaxBytes = Math.min(
                services.limits().keysPerBurst() * PART_BYTES_PER_KEY,
                services.memory().commands.size().reserveBytes());
    }

    // ---- admission

    /**
     * @param toPartition the partition of a single key; otherwise {@link ClientMemory#SEVERAL_PARTITIONS}
     * @param ofKey the hash of that single key
     */
    boolean admitCommands(Request first, int count, int toPartition, long ofKey) {
        partition = toPartition;
        keyHash = ofKey;
        isWrite = first.isWrite();
        return admit(RequestType.COMMANDS, count, first.valueLength());
    }

    boolean admitLocal() {
        return admit(RequestType.LOCAL, 1, 0);
    }

    /**
     * Stalls the input if the parser waits for the rest of a long request that would have no room. Suppose the earlier
     * commands wait for a dead partition: the request would hold its buffer meanwhile.
     */
    void admitIncomplete(int neededBytes) {
        if (neededBytes > LONG_REQUEST_BYTES && !queue.isEmpty()) {
            admit(RequestType.INCOMPLETE, 1, neededBytes);
        }
    }

    /** See {@link RequestHandler#beginLongGet}. */
    long admitLongGet() {
        if (longGet == null) {
            longGet = new LongGetMemory(services, wakeSession);
        }
        return admit(RequestType.LONG_GET, 1, 0) ? longGet.lineMaxBytes() : RequestHandler.NOT_YET;
    }

    private boolean admit(RequestType ofRequest, int count, int valueBytes) {
        type = ofRequest;
        commands = count;
        // One more command is for the END behind the keys.
        bytes = (count + 1L) * CommandQueue.COMMAND_BYTES
                + (long) count * KEY_COMMAND_BYTES
                + Command.OVERHEAD_BYTES
                + valueBytes;
        boolean hasRoom = claimRoom();
        client.setStalled(!hasRoom);
        return hasRoom;
    }

    /** Returns whether the session can read the request now. If not, {@link #resumeReading} tries again later. */
    private boolean claimRoom() {
        if (!client.isOpen()
                || client.isClosing()
                || login.isDelaying()
                || client.unreadBytes() >= replyMemory.ownRoomBytes()) {
            return false;
        }
        if (type == RequestType.LONG_GET) {
            return queue.isEmpty() && longGet.claim();
        }
        if (queue.isEmpty()) {
            return claimOrWait();
        }
        return !isPartFull() && (quietGets.blockQueue() && mayBeNextKeys() ? claimForNextKeys() : claimIfSpare());
    }

    /** Whether the request is a read of one key, or the next burst of a get. The queue must not be empty. */
    private boolean mayBeNextKeys() {
        return type == RequestType.COMMANDS && !isWrite && (commands == 1 || lastCommand().isOfLongGet);
    }

    private Command lastCommand() {
        return queue.get(queue.tail() - 1);
    }

    /** Whether the request that waits in the input buffer may continue the last read in the queue. */
    boolean isReadStalled() {
        return client.isStalled() && mayBeNextKeys();
    }

    /** Whether the request that has asked last continues the reads in the queue, and must wait until some are answered. */
    boolean isPartFull() {
        return queue.chargedBytes() + bytes > partMaxBytes
                && mayBeNextKeys()
                && lastCommand().mayHaveNextKey();
    }

    /**
     * Claims room for more keys of the request in the queue, see {@link QuietGets}. These keys wait in the budget like the first
     * keys, because a request that is divided can no longer start over.
     */
    private boolean claimForNextKeys() {
        partition = ClientMemory.SEVERAL_PARTITIONS;
        return claim.grow(queue.chargedBytes() + bytes, ClientMemory.lane(partition));
    }

    /** Claims room for a request behind other commands. Such a request does not wait in the budget. */
    private boolean claimIfSpare() {
        return queue.size() + commands <= services.pipelineMaxCommands()
                && queue.commandBytes() < QUEUE_MAX_BYTES
                && claim.growIfSpare(queue.chargedBytes() + bytes);
    }

    /** Claims room for the first request of the queue. */
    private boolean claimOrWait() {
        if (isRefusing || type == RequestType.INCOMPLETE || claim.bytes() >= bytes) {
            return true;
        }
        claim.shrink(0);
        // One request without a key needs no claim, so an operator can log in and send stats while the budget is full.
        return replyMemory.claimForReplies() && (type == RequestType.LOCAL || claimInLane());
    }

    /**
     * Waiting writes of one key get memory in their order, even if the key changes its lane. Suppose a client gives up a waiting set, and
     * sets the key again through a new connection: the old set must not come last.
     */
    private boolean claimInLane() {
        int lane = lane();
        firstStripe = stripe();
        int usual = ClientMemory.lane(firstStripe);
        return claim.grow(bytes, lane, lane == usual ? ClientMemory.sideLane(firstStripe) : usual);
    }

    private int lane() {
        boolean wouldStepAside = partition != ClientMemory.SEVERAL_PARTITIONS
                && services.router().status.wouldStepAside(partition, isWrite, keyHash);
        return wouldStepAside ? ClientMemory.sideLane(stripe()) : ClientMemory.lane(stripe());
    }

    /** Returns which pair of lanes the request uses. All requests for one key use the same pair. */
    private int stripe() {
        return partition == 0 && services.router().partitions() == 1
                ? Math.floorMod(keyHash, ClientMemory.STRIPES)
                : partition;
    }

    boolean hasClaimed() {
        return !client.isStalled() && claim.bytes() > 0;
    }

    /** Whether the session has no command, and neither holds nor awaits memory for a command. */
    boolean isIdle() {
        return queue.isEmpty() && claim.bytes() == 0 && !claim.isWaiting();
    }

    /** Returns null unless the session reads a long get. */
    LongGetMemory longGet() {
        return longGet;
    }

    // ---- waiting

    /** Takes no more input if a request has no room, or if the connection is closing. Returns true in these cases. */
    boolean stopReadingIfBlocked(ByteBuffer in) {
        if (client.isClosing()) {
            // Drop all further commands. If they filled the buffer, the connection would be closed at once, and the
            // client would lose the replies to its earlier commands.
            in.position(in.limit());
            return true;
        }
        if (client.isStalled() && client.isOpen()) {
            client.socket().setReading(abandonDetector.watchesForEnd());
            resumeReading(); // the session may have made room already, and perhaps no later event follows
            return true;
        }
        return false;
    }

    /** Continues to read from the connection if there is room for the request that waits in the input buffer. */
    void resumeReading() {
        if (client.isStalled() && claimRoom()) {
            client.socket().setReading(false); // only a change makes the connection present its input again
            client.socket().setReading(true);
        }
    }

    void onSteppedAside(int inPartition) {
        int stripe = services.router().partitions() == 1 ? Math.max(0, firstStripe) : inPartition;
        claim.moveAside(ClientMemory.lane(stripe), ClientMemory.sideLane(stripe));
    }

    @Override
    public int currentLane(int waitingIn) {
        return lane();
    }

    @Override
    public void onGranted() {
        deadline.onMemoryGranted();
        wakeSession.run();
    }

    @Override
    public void onOverdue() {
        claim.stopWaiting();
        isRefusing = queue.isEmpty() && client.isStalled(); // quiet gets in the queue fail at their deadline
        resumeReading();
    }

    /** Whether the request has no memory, so that each of its commands must be {@linkplain #refuse refused}. */
    boolean isRefusing() {
        return isRefusing;
    }

    /** Drops a command of the request. Only the first command gets an error, which answers the whole request. */
    void refuse(Request request, boolean isFirst) {
        if (isFirst && !client.isClosing()) {
            queue.add(Command.Type.LINE).replyWith(request.reply());
            errorReplies.refuseFirst(request.isWrite(), LocalReplies.noRoom(request.isWrite()));
        }
        commands--;
        isRefusing = commands > 0;
    }

    // ---- releasing

    /** Releases the memory of the answered commands, and of the replies that the client has read. */
    void releaseUnused() {
        replyMemory.releaseUnused();
        claim.shrink(queue.chargedBytes() + (client.isStalled() && !client.isClosing() ? bytes : 0));
    }

    void endLongGet() {
        if (longGet != null) {
            longGet.release();
            longGet = null;
        }
    }

    void onClosed() {
        replyMemory.release();
        claim.stopWaiting();
        endLongGet();
        releaseAfterLastResult();
    }

    /** Releases the memory of a closed connection, unless the router still has copies of its commands. */
    void releaseAfterLastResult() {
        if (!step.hasInFlight()) {
            claim.release();
        }
    }
}
