package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Administration.Topic;
import io.ringleader.memcached.Operation;
import io.ringleader.memcached.Reply;
import io.ringleader.memcached.Request;
import io.ringleader.memcached.UrlKeys;
import io.ringleader.net.Connection;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends lines about events to the connections that use memcached's {@code watch}. If there are no such connections,
 * this feature costs one comparison per command. At most {@value #OUTPUT_MAX_BYTES} bytes wait for a watcher that does
 * not read. Further lines are not sent to this watcher, only counted.
 */
public final class WatchEventSender {
    /** As in memcached. */
    private static final int WATCHERS_MAX = 20;
    /** Limit for the unsent lines of one watcher, as in memcached. */
    public static final int OUTPUT_MAX_BYTES = 256 << 10;

    private static final class Watcher {
        final Connection connection;
        final Set<Topic> topics;
        long skipped;

        Watcher(Connection connection, Set<Topic> topics) {
            this.connection = connection;
            this.topics = topics;
        }
    }

    private final Clock clock;
    private Consumer<Boolean> raftWanted = wanted -> {};
    private boolean raft;
    /** Receives Raft events within this process; null if there is no such listener. */
    private BiConsumer<Long, String> raftListener;

    private final List<Watcher> watchers = new ArrayList<>();
    private boolean fetchers;
    private boolean mutations;
    private long lastLine;
    private long linesSent;
    private long linesSkipped;

    public WatchEventSender(Clock clock) {
        this.clock = clock;
    }

    /**
     * Sets the listener. It is called with true when the first watcher of Raft begins, and with false when the last
     * watcher of Raft ends.
     */
    public void onRaftWanted(Consumer<Boolean> listener) {
        raftWanted = listener;
    }

    public int count() {
        return watchers.size();
    }

    /** Reports the counters by their names in {@code stats}. */
    public void report(BiConsumer<String, Long> stat) {
        stat.accept("log_watchers", (long) count());
        stat.accept("log_watcher_sent", linesSent);
        stat.accept("log_watcher_skipped", linesSkipped);
    }

    /** Adds a watcher. Returns false if there are too many watchers already. */
    boolean add(Connection connection, Set<Topic> topics) {
        if (watchers.size() >= Marks.size("watchers", 1, WATCHERS_MAX)) {
            return false;
        }
        watchers.add(new Watcher(connection, topics));
        update();
        return true;
    }

    void remove(Connection connection) {
        if (watchers.removeIf(watcher -> watcher.connection == connection)) {
            update();
        }
    }

    /** @param listener null to stop listening */
    public void listenToRaft(BiConsumer<Long, String> listener) {
        raftListener = listener;
        update();
    }

    private void update() {
        fetchers = isWanted(Topic.FETCHERS);
        mutations = isWanted(Topic.MUTATIONS);
        if (raft != (raftListener != null || isWanted(Topic.RAFT))) {
            raft = !raft;
            raftWanted.accept(raft);
        }
    }

    private boolean isWanted(Topic topic) {
        return watchers.stream().anyMatch(watcher -> watcher.topics.contains(topic));
    }

    /**
     * Returns the reply to use for the request. If there are watchers for such requests, this reply also sends a line
     * to them.
     */
    Reply watched(Request request, int session) {
        boolean wanted = switch (request.op()) {
            case GET, GETS, GAT, GATS -> fetchers;
            case SET, ADD, REPLACE, APPEND, PREPEND, CAS -> mutations;
            default -> false;
        };
        return wanted ? new WatchedReply(this, request, session) : request.reply();
    }

    /** Returns a reply that writes the same reply, but tells the watchers nothing. */
    static Reply unwatched(Reply reply) {
        return reply instanceof WatchedReply watched ? watched.reply : reply;
    }

    /**
     * Sends a line to the watchers of the topic.
     *
     * @param event the line without time stamp, number and line break
     */
    public void publish(Topic topic, long wallMillis, String event) {
        if (topic == Topic.RAFT && raftListener != null) {
            raftListener.accept(wallMillis, event);
        }
        lastLine++;
        String text = String.format(
                Locale.ROOT, "ts=%d.%06d gid=%d %s\n", wallMillis / 1000, wallMillis % 1000 * 1000, lastLine, event);
        byte[] line = text.getBytes(StandardCharsets.ISO_8859_1);
        for (Watcher watcher : watchers) {
            if (watcher.topics.contains(topic)) {
                send(watcher, line);
            }
        }
    }

    private void send(Watcher watcher, byte[] line) {
        if (watcher.connection.pendingOutputBytes() + line.length > OUTPUT_MAX_BYTES) {
            watcher.skipped++;
            linesSkipped++;
            return;
        }
        if (watcher.skipped > 0) {
            byte[] note = ("skipped=" + watcher.skipped + "\n").getBytes(StandardCharsets.US_ASCII);
            watcher.connection.write(note, 0, note.length);
            watcher.skipped = 0;
        }
        linesSent++;
        watcher.connection.write(line, 0, line.length);
    }

    /** Writes the same reply as the reply of the request, and also sends the result to the watchers. */
    private static final class WatchedReply implements Reply {
        private final WatchEventSender watchers;
        private final Reply reply;
        private final byte[] key;
        private final int session;
        private final long exptime;
        private final int valueLength;

        WatchedReply(WatchEventSender watchers, Request request, int session) {
            this.watchers = watchers;
            this.reply = request.reply();
            this.session = session;
            int from = request.keyOffset();
            key = Arrays.copyOfRange(request.keyBuffer(), from, from + request.keyLength());
            exptime = request.exptime();
            valueLength = request.valueLength();
        }

        @Override
        public Operation operation() {
            return reply.operation();
        }

        @Override
        public boolean write(ResultReader result, ByteWriter out) {
            watchers.publish(
                    operation().isRetrieval() ? Topic.FETCHERS : Topic.MUTATIONS,
                    watchers.clock.wallMillis(),
                    operation().isRetrieval() ? get(result) : store(result));
            return reply.write(result, out);
        }

        private String get(ResultReader result) {
            boolean found = result.code() == Result.VALUE || result.code() == Result.ITEM;
            return "type=item_get key=" + keyText() + " status=" + (found ? "found" : "not_found") + " clsid="
                    + (found ? 1 : 0) + " cfd=" + session + " size=" + (found ? result.valueLength() : 0);
        }

        private String store(ResultReader result) {
            String status = switch (result.code()) {
                case Result.STORED, Result.ITEM -> "stored";
                case Result.EXISTS -> "exists";
                case Result.NOT_FOUND -> "not_found";
                case Result.TOO_LARGE -> "too_large";
                case Result.OUT_OF_MEMORY -> "no_memory";
                default -> "not_stored";
            };
            return "type=item_store key=" + keyText() + " status=" + status + " cmd="
                    + operation().name().toLowerCase(Locale.ROOT) + " ttl=" + Math.max(0, exptime) + " clsid=1 cfd="
                    + session + " size=" + valueLength;
        }

        private String keyText() {
            ByteWriter out = new ByteWriter();
            UrlKeys.write(key, 0, key.length, out);
            return new String(out.array(), 0, out.length(), StandardCharsets.US_ASCII);
        }

        @Override
        public void writeFailure(String sentence, ByteWriter out) {
            reply.writeFailure(sentence, out);
        }

        @Override
        public void writeUncertain(String sentence, ByteWriter out) {
            reply.writeUncertain(sentence, out);
        }

        @Override
        public boolean isQuiet() {
            return reply.isQuiet();
        }

        @Override
        public boolean reportsFailures() {
            return reply.reportsFailures();
        }

        @Override
        public boolean isLastIfFailed() {
            return reply.isLastIfFailed();
        }

        @Override
        public boolean isMeta() {
            return reply.isMeta();
        }

        @Override
        public boolean isPart() {
            return reply.isPart();
        }
    }
}
