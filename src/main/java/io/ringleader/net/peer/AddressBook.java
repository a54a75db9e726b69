package io.ringleader.net.peer;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Remembers the newest known process of each node, including this node, and the address of that process. Each process
 * of a node has an incarnation, a number that is higher than the incarnations of all earlier processes of the node. So
 * the incarnations tell which of two processes was started later. Only the loop of the {@link Peers} uses this class.
 */
public final class AddressBook {
    /**
     * The most nodes in the book, far more than any cluster has. The limit keeps the book small if somebody sends
     * entries of nodes that do not exist.
     */
    static final int NODES_MAX = 2_000;

    /**
     * The book keeps this many log ends of each node. One is not enough: a node that was reverted
     * takes a new id for its log, and an operator may then try another snapshot, which has the old id.
     */
    static final int LOG_ENDS_MAX = 16;

    private static final long STEP = 1L << 32;

    static final long INCARNATION_MAX = 1_000_000_000_000_000_000L - 1;

    /**
     * What the book knows about the newest process of a node.
     *
     * @param incarnation the incarnation of that process. It is 0 if the address comes from a ring
     */
    public record Entry(long incarnation, InetSocketAddress address) {}

    private final SortedMap<Integer, Entry> entries = new TreeMap<>();
    /**
     * For each node, the last two different addresses that rings have named. There are two, because the ring in the
     * configuration file and the ring in force may name different addresses.
     */
    private final Map<Integer, List<InetSocketAddress>> ofRings = new HashMap<>();

    /** By node: its log ends. Reports of the node itself are added at the end, and reports of third nodes at the front. */
    private final SortedMap<Integer, List<LogEnd>> logEnds = new TreeMap<>();

    /**
     * Returns a new incarnation for this process: a random number above {@code known}. Called if an earlier process of
     * this node has the incarnation {@code known}, and this process has no higher one.
     *
     * <p>Suppose every process simply took {@code known + 1}. If a process died before this number was on any disk, the
     * next process would take the same number, and other nodes could not tell the two processes apart.
     */
    public static long above(long known, RandomGenerator random) {
        return known + 1 + random.nextLong(STEP);
    }

    /** Returns the host and the port of an address, for messages. */
    static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** Returns a view of all entries by node id, in ascending order. */
    public SortedMap<Integer, Entry> entries() {
        return Collections.unmodifiableSortedMap(entries);
    }

    /** Returns the log ends of all nodes. */
    public List<LogEnd> logEnds() {
        return logEnds.values().stream().flatMap(List::stream).toList();
    }

    List<LogEnd> logEndsOf(int node) {
        return List.copyOf(logEnds.getOrDefault(node, List.of()));
    }

    /**
     * Remembers how far a log of a node in the book has reached. Returns whether the book had no end of this log.
     *
     * <p>A report of the log's owner replaces all ends of that log, because this node has sent them to the owner.
     * A log end from a third node replaces only the ends that it {@linkplain LogEnd#covers covers}, because only the
     * owner can tell which of two other ends reveals a revert.
     */
    public boolean remember(LogEnd logEnd, boolean isFromOwner) {
        if (!entries.containsKey(logEnd.node())) {
            return false;
        }
        List<LogEnd> known = logEnds.computeIfAbsent(logEnd.node(), _ -> new ArrayList<>());
        boolean isNew = known.stream().noneMatch(each -> each.log() == logEnd.log());
        if (isFromOwner) {
            known.removeIf(each -> each.log() == logEnd.log());
            known.add(logEnd);
        } else {
            known.replaceAll(each -> logEnd.covers(each) ? logEnd : each);
            if (known.stream().noneMatch(each -> each.covers(logEnd))) {
                known.add(0, logEnd);
            }
        }
        if (known.size() > LOG_ENDS_MAX) {
            known.remove(indexToEvict(known));
        }
        return isNew;
    }

    /** Adds the {@link #logEnds} of an earlier process, and keeps their order. */
    public void restore(List<LogEnd> kept) {
        for (int i = kept.size() - 1; i >= 0; i--) {
            remember(kept.get(i), false);
        }
    }

    /** Evicts from a log with several ends if possible, so that the book still knows each log. */
    private static int indexToEvict(List<LogEnd> known) {
        Set<Long> logs = new HashSet<>();
        for (int i = known.size() - 1; i > 0; i--) {
            if (!logs.add(known.get(i).log())) {
                return i;
            }
        }
        return 0;
    }

    /** Returns the highest known incarnation of the node; 0 if none is known. */
    public long incarnation(int node) {
        Entry entry = entries.get(node);
        return entry == null ? 0 : entry.incarnation;
    }

    /**
     * Adds what another node has sent about the newest process of {@code node}. Ignores this entry if the book already
     * has the same process or a newer one, or if the book is full. Returns whether the book has changed.
     */
    public boolean learn(int node, Entry heard) {
        boolean isNews = entries.containsKey(node) ? heard.incarnation > incarnation(node) : entries.size() < NODES_MAX;
        if (isNews) {
            entries.put(node, heard);
        }
        return isNews;
    }

    /**
     * Returns where to dial a node next, after this node could not connect to it at the address {@code tried}. Suppose
     * all nodes were stopped and got new addresses. Then the book and the ring in force still have the old addresses,
     * and only the configuration file has the new ones. So this node tries all addresses that it knows in turn.
     */
    InetSocketAddress next(int node, InetSocketAddress tried) {
        List<InetSocketAddress> known = new ArrayList<>(ofRings.getOrDefault(node, List.of()));
        Entry entry = entries.get(node);
        if (entry != null && !known.contains(entry.address())) {
            known.add(entry.address());
        }
        return known.isEmpty() ? tried : known.get((known.indexOf(tried) + 1) % known.size());
    }

    /**
     * Remembers the address that a ring names for the node. If the incarnation of the node's newest process is unknown,
     * the node's entry changes to this address. Otherwise the entry keeps the address that the newest process has sent.
     * Returns whether the entry has changed.
     */
    public boolean write(int node, InetSocketAddress address) {
        List<InetSocketAddress> named = ofRings.computeIfAbsent(node, _ -> new ArrayList<>());
        if (!named.contains(address)) {
            if (named.size() == 2) {
                named.remove(0);
            }
            named.add(address);
        }
        Entry written = new Entry(0, address);
        return incarnation(node) == 0 && !written.equals(entries.put(node, written));
    }
}
