package io.ringleader.lab.sim.workload;

/**
 * A part of an answer that a client can parse without knowing the request. In the text protocol, this is a line, and
 * the value after it if there is one. In the binary protocol, it is a packet.
 *
 * @param opaque the opaque of the command; null if the answer has none
 * @param head the line without its end, or the header of the packet
 * @param data the value after the line, or the body of the packet; null if there is none
 */
record Piece(String opaque, String head, String data) {
    /** Returns whether this is the answer to {@code mn}, a command that does nothing. */
    boolean isNothing() {
        return head.equals("MN");
    }

    /** Returns whether this is an item in the answer to a get. Only such a piece is not the end of its answer. */
    boolean isValue() {
        return head.startsWith("VALUE ");
    }

    String[] words() {
        return head.split(" ");
    }
}
