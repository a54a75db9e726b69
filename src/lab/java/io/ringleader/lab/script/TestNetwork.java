package io.ringleader.lab.script;

import io.ringleader.raft.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The network between the nodes under test. It has the messages in flight, in the order in which they were sent. Each
 * link has one direction. A link that is cut loses messages, and a link that is clogged delays them.
 */
public final class TestNetwork {
    private record Link(long from, long to) {}

    private final List<Message> inFlight = new ArrayList<>();
    private final Set<Link> cut = new HashSet<>();
    private final Set<Link> clogged = new HashSet<>();

    /** Puts the message in flight. If its link is cut, the message is lost. */
    public void send(Message message) {
        if (!isCut(message.from(), message.to())) {
            inFlight.add(message);
        }
    }

    /** Removes this message. Copies with the same content stay in flight. */
    void take(Message message) {
        for (int i = 0; i < inFlight.size(); i++) {
            if (inFlight.get(i) == message) {
                inFlight.remove(i);
                return;
            }
        }
    }

    public List<Message> inFlight() {
        return inFlight;
    }

    public boolean isCut(long from, long to) {
        return cut.contains(new Link(from, to));
    }

    /** Cuts the link, and loses its messages in flight. */
    public void cut(long from, long to) {
        cut.add(new Link(from, to));
        inFlight.removeIf(message -> message.from() == from && message.to() == to);
    }

    /** Delays the messages on the link until it is healed. They arrive late, but are not lost. */
    public void clog(long from, long to) {
        clogged.add(new Link(from, to));
    }

    /** The messages that are not on a clogged link. */
    public List<Message> deliverable() {
        return clogged.isEmpty()
                ? inFlight
                : inFlight.stream()
                        .filter(message -> !clogged.contains(new Link(message.from(), message.to())))
                        .toList();
    }

    void heal(long from, long to) {
        cut.remove(new Link(from, to));
        clogged.remove(new Link(from, to));
    }

    public void healAll() {
        cut.clear();
        clogged.clear();
    }

    /** Loses the messages in flight to this node. */
    void loseTo(long node) {
        inFlight.removeIf(message -> message.to() == node);
    }

    /** Loses the messages in flight from and to this node. */
    public void lose(long node) {
        inFlight.removeIf(message -> message.from() == node || message.to() == node);
    }
}
