package io.ringleader.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The servers that vote in a group (§6). A configuration is an entry of the log. Each server uses the newest
 * configuration in its log, even if that entry is not committed yet.
 *
 * <p>While a group changes from {@code voters} to {@code nextVoters}, its configuration is <em>joint</em>: each
 * decision needs a majority of the old voters and a majority of the new voters. So the old and the new voters never
 * decide differently, even if some servers do not know of the change yet.
 *
 * <p>A <em>server</em> is one replica of a group, from its creation to its deletion. A node that loses its disk forgets
 * how its replica has voted. If the replica continued under the same id, it could vote twice in one term. So the node
 * creates a new replica with a new id, and the old server never returns.
 *
 * <p>A configuration is immutable, so any thread may use it.
 *
 * @param version a number that the owner of the {@link Raft} chooses. Raft only stores it, and sets it only in
 *     {@link Raft#continueAlone}
 * @param voters the ids of the voters, in ascending order. In a joint configuration, these are the old voters
 * @param nextVoters the ids of the new voters, in ascending order. Empty if the configuration is not joint
 */
public record Configuration(long version, List<Long> voters, List<Long> nextVoters) {
    /** The configuration of a server that does not know the voters yet. It contains no voters. */
    public static final Configuration NONE = new Configuration(0, List.of(), List.of());

    private static final int MAX_VOTERS = 255;

    /** Sorts the voters, of which there may be at most 255. */
    public Configuration {
        voters = voters.stream().sorted().toList();
        nextVoters = nextVoters.stream().sorted().toList();
        if (voters.size() > MAX_VOTERS || nextVoters.size() > MAX_VOTERS) {
            throw new IllegalArgumentException("A configuration has at most " + MAX_VOTERS + " voters, not "
                    + Math.max(voters.size(), nextVoters.size()) + ".");
        }
    }

    /** Creates a configuration that is not joint. */
    public Configuration(long version, List<Long> voters) {
        this(version, voters, List.of());
    }

    /** Returns whether this configuration has old and new voters. */
    public boolean isJoint() {
        return !nextVoters.isEmpty();
    }

    /** Returns the new voters if this configuration is joint. Otherwise returns the voters. */
    public List<Long> lastVoters() {
        return isJoint() ? nextVoters : voters;
    }

    /** Returns whether the server is a voter. In a joint configuration, it may be an old voter or a new voter. */
    public boolean names(long server) {
        return has(voters, server) || has(nextVoters, server);
    }

    /** Like {@link List#contains}, but allocates no object for the id. */
    private static boolean has(List<Long> half, long server) {
        for (long voter : half) {
            if (voter == server) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns all voters in ascending order. A server that is an old voter and a new voter is in the list only once.
     */
    public List<Long> servers() {
        if (!isJoint()) {
            return voters;
        }
        List<Long> servers = new ArrayList<>(voters);
        nextVoters.stream().filter(server -> !voters.contains(server)).forEach(servers::add);
        servers.sort(null);
        return servers;
    }

    /**
     * Returns the joint configuration for a change from this configuration to {@code next} (C-old,new in Figure 11).
     */
    public Configuration joint(Configuration next) {
        return new Configuration(next.version, voters, next.voters);
    }

    /** Returns the configuration that follows this joint configuration (C-new in Figure 11). */
    public Configuration next() {
        return new Configuration(version, nextVoters);
    }

    /**
     * Returns whether the condition holds for a majority of the voters. In a joint configuration, the condition must
     * hold for a majority of the old voters and for a majority of the new voters.
     */
    public boolean isMajority(LongPredicate server) {
        return reachedByMajority(id -> server.test(id) ? 1 : 0) == 1;
    }

    /**
     * Returns the largest value that a majority of the voters has reached. Suppose the match indexes of four voters are
     * 3, 5, 7 and 9: three of the four voters have reached 5, so the result is 5. In a joint configuration, a majority
     * of the old voters and a majority of the new voters must have reached the value.
     */
    public long reachedByMajority(LongUnaryOperator value) {
        long reached = reachedByMajority(voters, value);
        return isJoint() ? Math.min(reached, reachedByMajority(nextVoters, value)) : reached;
    }

    private static long reachedByMajority(List<Long> half, LongUnaryOperator value) {
        if (half.isEmpty()) {
            throw new IllegalStateException("A server that knows no voters cannot count a majority of them.");
        }
        long[] sorted = new long[half.size()];
        for (int i = 0; i < sorted.length; i++) {
            sorted[i] = value.applyAsLong(half.get(i));
        }
        Arrays.sort(sorted);
        return sorted[(sorted.length - 1) / 2];
    }

    /**
     * Returns the payload for a log entry: the version, the number of old voters and their ids, the number of new
     * voters and their ids.
     */
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + 2 + Long.BYTES * (voters.size() + nextVoters.size()));
        bytes.putLong(version);
        for (List<Long> half : List.of(voters, nextVoters)) {
            bytes.put((byte) half.size());
            half.forEach(bytes::putLong);
        }
        return bytes.array();
    }

    /**
     * Returns the configuration that {@link #encode} has written.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one configuration
     */
    public static Configuration decode(byte[] bytes, int offset, int length) {
        ByteBuffer from = ByteBuffer.wrap(bytes, offset, length);
        if (length < Long.BYTES + 2) {
            throw new IllegalArgumentException("A configuration has no fewer than 10 bytes, not " + length + ".");
        }
        long version = from.getLong();
        List<Long> voters = half(from);
        List<Long> next = half(from);
        if (from.hasRemaining()) {
            throw new IllegalArgumentException("Behind a configuration are " + from.remaining() + " bytes more.");
        }
        return new Configuration(version, voters, next);
    }

    private static List<Long> half(ByteBuffer from) {
        int count = from.hasRemaining() ? from.get() & 0xFF : MAX_VOTERS + 1;
        if (from.remaining() < Long.BYTES * count) {
            throw new IllegalArgumentException("A configuration ends in the middle of its voters.");
        }
        List<Long> servers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            servers.add(from.getLong());
        }
        return servers;
    }

    @Override
    public String toString() {
        return "v" + version + voters + (isJoint() ? "+" + nextVoters : "");
    }
}
