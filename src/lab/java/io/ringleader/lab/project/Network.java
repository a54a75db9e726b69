package io.ringleader.lab.project;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The simulated network between the servers of a student. */
final class Network {
    private static final int MAX_IN_FLIGHT = 5_000;
    private static final int MAX_MESSAGES = 300_000;

    /** @param reorders whether messages also overtake each other, arrive twice, or arrive some terms later */
    record Faults(int maxDelayMillis, int lossPercent, boolean reorders) {
        static final Faults NONE = new Faults(10, 0, false);
    }

    private record InFlight(long arrival, long number, Packet packet) {}

    private final PriorityQueue<InFlight> inFlight =
            new PriorityQueue<>(Comparator.comparingLong(InFlight::arrival).thenComparingLong(InFlight::number));
    /** Messages that wait for {@link #releaseLateMessages}. */
    private final List<InFlight> late = new ArrayList<>();

    private final boolean[][] cut;
    private final long[][] lastArrival;
    private final SplittableRandom random;
    private final Recording recording;
    private Faults faults = Faults.NONE;
    private long sent;

    Network(int size, SplittableRandom random, Recording recording) {
        this.random = random;
        this.recording = recording;
        cut = new boolean[size + 1][size + 1];
        lastArrival = new long[size + 1][size + 1];
    }

    void use(Faults next) {
        faults = next;
        late.forEach(each -> recording.dropped(each.number(), each.packet(), "by chance"));
        late.clear();
    }

    /** Cuts the links for whose sender and receiver the condition holds, and mends all other links. */
    void cutOnly(BiPredicate<Integer, Integer> condition) {
        for (int from = 1; from < cut.length; from++) {
            for (int to = 1; to < cut.length; to++) {
                if (from != to && cut[from][to] != condition.test(from, to)) {
                    cut[from][to] = !cut[from][to];
                    recording.link(from, to, cut[from][to]);
                }
            }
        }
    }

    void send(Packet packet, long now) {
        sendOnce(packet, now);
        if (faults.reorders() && random.nextInt(100) < 5) {
            sendOnce(packet, now);
        }
    }

    private void sendOnce(Packet packet, long now) {
        if (sent == MAX_MESSAGES || inFlight.size() >= MAX_IN_FLIGHT) {
            throw new Mistake("The servers flood the network: they have sent " + sent + " messages in " + now
                    + " ms. Check whether every reply causes another request.");
        }
        recording.sent(++sent, packet);
        long arrival = now + 1 + random.nextInt(faults.maxDelayMillis());
        if (!faults.reorders()) {
            arrival = Math.max(arrival, lastArrival[packet.from()][packet.to()]);
            lastArrival[packet.from()][packet.to()] = arrival;
        }
        boolean isLate =
                faults.reorders() && random.nextInt(100) < (packet.message() instanceof Rules.AppendReply ? 20 : 7);
        (isLate ? late : inFlight).add(new InFlight(arrival, sent, packet));
    }

    /** Lets the late messages of one kind for this server arrive next. */
    void releaseLateMessages(int to, Class<? extends Rules.Message> kind) {
        Predicate<InFlight> isReleased = each ->
                each.packet().to() == to && kind.isInstance(each.packet().message());
        late.stream().filter(isReleased).forEach(inFlight::add);
        late.removeIf(isReleased);
    }

    /** Delivers or drops all messages whose time has come. */
    void deliver(long now, Predicate<Packet> hasReceiver, Consumer<Packet> receiver) {
        while (!inFlight.isEmpty() && inFlight.peek().arrival() <= now) {
            InFlight next = inFlight.poll();
            Packet packet = next.packet();
            if (cut[packet.from()][packet.to()]) {
                recording.dropped(next.number(), packet, "the link is cut");
            } else if (!hasReceiver.test(packet)) {
                recording.dropped(next.number(), packet, "the receiver has crashed");
            } else if (random.nextInt(100) < faults.lossPercent()) {
                recording.dropped(next.number(), packet, "by chance");
            } else {
                recording.delivered(next.number(), packet);
                receiver.accept(packet);
            }
        }
    }
}
