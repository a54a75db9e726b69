package io.ringleader.node.peer;

import java.util.BitSet;

/**
 * A message between nodes about the ids of proxies. With these messages, a proxy needs no link to the leader of partition 0, who
 * lends the ids. Bit 0 of a set stands for the first id of proxies.
 */
public sealed interface IdMessage {
    /** The sender hears the proxies with these ids and no other proxies. It adds an id that it has just lent. */
    record InUse(BitSet ids) implements IdMessage {}

    /**
     * Asks for an id. Only the leader of partition 0 answers.
     *
     * @param link the sender's number of the link on which the proxy waits
     */
    record Borrow(int link, BitSet usedElsewhere) implements IdMessage {}

    /** Answers a {@link Borrow}. The receiver signs the ticket. */
    record Lent(int link, int id, long incarnation) implements IdMessage {}
}
