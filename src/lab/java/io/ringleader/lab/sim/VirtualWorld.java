package io.ringleader.lab.sim;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Simulates time, loops and a network in one thread. Everything that happens depends only on the seed. All code runs in
 * a {@link VirtualProcess}, which can be killed.
 *
 * <p>The network behaves like TCP: bytes arrive in order, in pieces of any size. If the link between two hosts is cut,
 * bytes wait until the link is whole again, or until one end gives up. If one end does not read, the buffers fill up.
 */
public final class VirtualWorld implements Clock, World {
    /** The host of {@link #loop} and {@link #network}. */
    public static final String HOST = "everywhere";

    private static final long MILLI = 1_000_000;
    /**
     * If the first packet of a connection is lost, it is sent again after this time, as in TCP. After
     * {@link #CONNECT_TRIES} tries, the connection fails.
     */
    private static final long CONNECT_AGAIN_NANOS = 1_000 * MILLI;

    private static final int CONNECT_TRIES = 4;

    record Event(long atNanos, long sequence, VirtualProcess owner, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** One side of a connection that does not exist yet. */
    record Endpoint(VirtualProcess process, Loop loop, long outputMaxBytes, Supplier<ConnectionHandler> handlers) {}

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<InetSocketAddress, Endpoint> listeners = new HashMap<>();
    private final Set<VirtualConnection> open = new LinkedHashSet<>();
    private final Set<VirtualConnection> stuck = new LinkedHashSet<>();
    private final VirtualLinks links = new VirtualLinks();
    /** The hosts without power. */
    private final Set<String> unpowered = new HashSet<>();

    private final VirtualProcess everyone;
    private final Random random;
    private final CRC32C contentCrc = new CRC32C();
    private long latencyMinNanos = MILLI;
    private long latencyMaxNanos = MILLI + 50_000;
    private final long startNanos;
    private long elapsedNanos;
    private long nextSequence;
    private long traceHash;
    private long eventCount;
    private long bytesArrived;
    private long socketWrites;
    private int connectionsMade;
    /** The process of the event that is running; null if it belongs to no process. */
    private VirtualProcess running;

    /**
     * Creates a world whose monotonic clock overflows after five seconds. This reveals code that compares its times
     * wrongly.
     */
    public VirtualWorld(long seed) {
        this(seed, Long.MAX_VALUE - 5_000 * MILLI);
    }

    /** @param startNanos what the monotonic clock shows at the beginning */
    public VirtualWorld(long seed, long startNanos) {
        random = new Random(seed);
        this.startNanos = startNanos;
        everyone = process(HOST);
    }

    public Random random() {
        return random;
    }

    @Override
    public long monotonicNanos() {
        return startNanos + elapsedNanos;
    }

    /** Returns the time since the beginning. */
    @Override
    public long wallMillis() {
        return elapsedNanos / MILLI;
    }

    /** Returns a hash of every event so far, its time, and every byte that arrived. */
    public long traceHash() {
        return traceHash;
    }

    /** Returns what the monotonic clock showed at the beginning. */
    long startNanos() {
        return startNanos;
    }

    /** Returns the true time since the beginning. */
    public long elapsedNanos() {
        return elapsedNanos;
    }

    /** Returns the number of events so far. */
    public long eventCount() {
        return eventCount;
    }

    // ---- running

    /**
     * Plans an event.
     *
     * @param owner the process in which the event happens; null for an event of the world itself. If the owner is
     *     killed before the event happens, the event is dropped
     */
    void at(long delayNanos, VirtualProcess owner, Runnable task) {
        events.add(new Event(elapsedNanos + delayNanos, nextSequence++, owner, task));
    }

    /** Returns the tasks of all events that are planned for this process. */
    List<Runnable> tasksOf(VirtualProcess process) {
        return events.stream()
                .filter(event -> event.owner() == process)
                .map(Event::task)
                .toList();
    }

    /** Runs an event that a process missed during a pause. The missed events keep their order. */
    void resume(Event missed) {
        events.add(new Event(elapsedNanos, missed.sequence(), missed.owner(), missed.task()));
    }

    /** Runs the task after the delay, even if processes are killed or paused. */
    @Override
    public void after(long delayMillis, Runnable task) {
        at(delayMillis * MILLI, null, task);
    }

    public void afterMicros(long delayMicros, Runnable task) {
        at(delayMicros * 1_000, null, task);
    }

    String runningHost() {
        return running == null ? "" : running.host();
    }

    public void runMillis(long millis) {
        runUntil(() -> false, millis);
    }

    /**
     * Runs until the condition holds, and checks the condition after every event. Returns false if the condition did
     * not hold within the time.
     */
    @Override
    public boolean runUntil(BooleanSupplier condition, long maxMillis) {
        long untilNanos = elapsedNanos + maxMillis * MILLI;
        boolean holds = condition.getAsBoolean();
        while (!holds && !events.isEmpty() && events.peek().atNanos() <= untilNanos) {
            Event event = events.poll();
            VirtualProcess owner = event.owner();
            if (owner != null && owner.holds(event)) {
                continue;
            }
            advanceTo(event.atNanos());
            if (owner == null || owner.isAlive()) {
                eventCount++;
                trace(event.atNanos());
                trace(event.sequence());
                running = owner;
                event.task().run();
                running = null;
                holds = condition.getAsBoolean();
            }
        }
        if (!holds) {
            advanceTo(untilNanos);
        }
        return holds;
    }

    /** Lets time pass while nothing runs, as if the whole machine was paused. */
    public void standStillMillis(long millis) {
        advanceTo(elapsedNanos + millis * MILLI);
    }

    private void advanceTo(long nanos) {
        elapsedNanos = Math.max(elapsedNanos, nanos);
    }

    private void trace(long what) {
        traceHash = (traceHash ^ what) * 0x9E3779B97F4A7C15L;
        traceHash ^= traceHash >>> 29;
    }

    public long bytesArrived() {
        return bytesArrived;
    }

    /** Returns how often processes have passed output to their kernels. */
    public long socketWrites() {
        return socketWrites;
    }

    void countSocketWrite() {
        socketWrites++;
    }

    void traceBytes(byte[] bytes) {
        bytesArrived += bytes.length;
        contentCrc.reset();
        contentCrc.update(bytes);
        trace(contentCrc.getValue());
    }

    // ---- who takes part

    /** Creates a process on the host with this name. Its timers are exact. */
    public VirtualProcess process(String host) {
        return process(host, delayNanos -> delayNanos);
    }

    /** @param timers converts the delay of a timer from the clock of the machine to true time */
    VirtualProcess process(String host, LongUnaryOperator timers) {
        return new VirtualProcess(this, host, timers);
    }

    /** Creates a loop. All loops that this method creates are in the same process. */
    public Loop loop() {
        return everyone.loop("loop", 0);
    }

    public Network network() {
        return everyone.network(loop(), Long.MAX_VALUE);
    }

    // ---- the network

    /** Sets the range of the random time for which bytes are in flight. */
    public void latency(long minNanos, long maxNanos) {
        latencyMinNanos = minNanos;
        latencyMaxNanos = maxNanos;
    }

    long latencyNanos() {
        return latencyMinNanos + random.nextLong(latencyMaxNanos - latencyMinNanos + 1);
    }

    /** Lets each packet from the first host to the second host take this much longer. A time of 0 ends the delay. */
    public void delayLink(String from, String to, long millis) {
        links.of(from, to).delayNanos = millis * MILLI;
    }

    private long delayNanos(VirtualProcess from, VirtualProcess to) {
        return links.of(from.host(), to.host()).delayNanos;
    }

    /** Limits the bandwidth between two hosts, in each direction. A rate of 0 ends the limit. */
    public void limitLink(String one, String other, long bitsPerSecond) {
        links.of(one, other).bitsPerSecond = bitsPerSecond;
        links.of(other, one).bitsPerSecond = bitsPerSecond;
    }

    /** Returns how many bytes the first host has sent to the second host. */
    public long bytesSent(String from, String to) {
        return links.of(from, to).bytes;
    }

    /** Passes a packet to the link. Returns how much longer the packet takes than the latency of the world. */
    long transmit(VirtualProcess from, VirtualProcess to, int bytes) {
        VirtualLinks.Link link = links.of(from.host(), to.host());
        return link.transmit(bytes, elapsedNanos) + link.delayNanos;
    }

    /** Cuts the link from the first host to the second. The other direction still works. */
    public void cutLink(String from, String to) {
        links.setCut(from, to, true);
    }

    /**
     * Drops packets of more than {@code maxBytes} bytes between the two hosts. After a dropped packet, all later
     * packets of its connection wait.
     */
    public void loseLargePackets(String one, String other, int maxBytes) {
        links.of(one, other).packetMaxBytes = maxBytes;
        links.of(other, one).packetMaxBytes = maxBytes;
    }

    boolean loses(VirtualProcess from, VirtualProcess to, long bytes) {
        return bytes > links.of(from.host(), to.host()).packetMaxBytes;
    }

    public void mendLink(String from, String to) {
        links.setCut(from, to, false);
        releaseStuck();
    }

    /** Cuts the link between two hosts in both directions. */
    public void cutBetween(String one, String other) {
        cutLink(one, other);
        cutLink(other, one);
    }

    public void mendAllLinks() {
        links.mendAll();

        releaseStuck();
    }

    void watchLinks(VirtualLinks.Watcher watcher) {
        links.watcher = watcher;
    }

    boolean isCut(VirtualProcess from, VirtualProcess to) {
        return links.of(from.host(), to.host()).isCut
                || unpowered.contains(from.host())
                || unpowered.contains(to.host());
    }

    /** A host without power is silent: it neither resets connections nor refuses new ones until it has power again. */
    void setPowered(String host, boolean powered) {
        if (powered ? unpowered.remove(host) : unpowered.add(host)) {
            releaseStuck();
        }
    }

    /** Holds back all packets from the first host to the second host for this time. A time of 0 ends an earlier clog. */
    public void clogLink(String from, String to, long millis) {
        links.clog(from, to, elapsedNanos + millis * MILLI);
        at(millis * MILLI, null, this::releaseStuck);
    }

    /** Returns whether packets must wait, because the link is cut or clogged. */
    boolean holdsBack(VirtualProcess from, VirtualProcess to) {
        return isCut(from, to) || links.of(from.host(), to.host()).clogUntilNanos > elapsedNanos;
    }

    void addStuck(VirtualConnection connection) {
        stuck.add(connection);
    }

    private void releaseStuck() {
        for (VirtualConnection connection : List.copyOf(stuck)) {
            at(latencyNanos(), null, () -> {
                if (connection.release()) {
                    stuck.remove(connection);
                }
            });
        }
    }

    void listen(InetSocketAddress address, Endpoint listener) {
        listeners.put(address, listener);
    }

    void stopListening(VirtualProcess process, Loop loop) {
        listeners.values().removeIf(listener -> listener.process() == process && listener.loop() == loop);
    }

    void connect(InetSocketAddress address, Endpoint dialler) {
        Endpoint listener = listeners.get(address);
        long roundTripNanos = listener == null
                ? 0
                : delayNanos(dialler.process(), listener.process()) + delayNanos(listener.process(), dialler.process());
        at(latencyNanos() + roundTripNanos, null, () -> connectNow(address, dialler, CONNECT_TRIES));
    }

    private void connectNow(InetSocketAddress address, Endpoint dialler, int triesLeft) {
        VirtualProcess process = dialler.process();
        Loop loop = dialler.loop();
        ConnectionHandler handler = dialler.handlers().get();
        Endpoint listener = listeners.get(address);
        boolean cutOff = listener != null && (isCut(process, listener.process()) || isCut(listener.process(), process));
        if (!process.isAlive()) {
            return;
        }
        if (cutOff && triesLeft == 1) {
            loop.execute(() -> handler.onClosed("no answer"));
            return;
        }
        if (cutOff) {
            at(CONNECT_AGAIN_NANOS, null, () -> connectNow(address, dialler, triesLeft - 1));
            return;
        }
        if (listener == null
                || !listener.process().isAlive()
                || (process.hasCheckedClients()
                        && listener.process().refusesClients.getAsBoolean())
                || links.of(process.host(), listener.process().host()).rejects) {
            loop.execute(() -> {
                handler.onRefused();
                handler.onClosed("connection refused");
            });
            return;
        }
        connectionsMade++;
        VirtualConnection dialling = new VirtualConnection(this, dialler, address.toString());
        VirtualConnection accepting = new VirtualConnection(this, listener, process.host() + ":" + connectionsMade);
        dialling.join(accepting);
        accepting.open();
        dialling.open();
    }

    void opened(VirtualConnection connection) {
        open.add(connection);
    }

    void closed(VirtualConnection connection) {
        open.remove(connection);
    }

    /** Resets one random connection between the two hosts, if there is any. All its bytes in flight are lost. */
    public boolean loseConnection(String one, String other) {
        List<VirtualConnection> between =
                open.stream().filter(each -> each.isBetween(one, other)).toList();
        if (between.isEmpty()) {
            return false;
        }
        between.get(random.nextInt(between.size())).lose();
        return true;
    }

    /** Lets a firewall between the two hosts reset all connections and refuse new ones, or ends this. */
    public void reject(String one, String other, boolean rejects) {
        links.of(one, other).rejects = rejects;
        links.of(other, one).rejects = rejects;
        if (rejects) {
            open.stream().filter(each -> each.isBetween(one, other)).toList().forEach(VirtualConnection::lose);
        }
    }

    /** Resets the connections of checked clients at each process that now refuses these clients. */
    void loseRefusedClients() {
        open.stream().filter(VirtualConnection::hasRefusedClient).toList().forEach(VirtualConnection::lose);
    }

    /** Ends all connections of a process that was killed, and drops its timers, which would keep it in memory. */
    void killed(VirtualProcess process) {
        events.removeIf(event -> event.owner() == process);
        open.stream().filter(each -> each.process() == process).toList().forEach(VirtualConnection::kill);
    }

    /** Returns the number of connections made since the beginning. */
    public int connectionsMade() {
        return connectionsMade;
    }

    public int openConnections() {
        return open.size();
    }
}
