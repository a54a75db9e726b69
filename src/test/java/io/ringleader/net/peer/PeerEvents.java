package io.ringleader.net.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Records what {@link Peers} report to their node. */
class PeerEvents implements Peers.Handler {
    /** The connections that began and ended, such as {@code up 2}. */
    final List<String> events = new ArrayList<>();

    final List<byte[]> frames = new ArrayList<>();
    final List<String> reaches = new ArrayList<>();
    final List<Integer> newest = new ArrayList<>();
    int losses;

    @Override
    public void onNewestProcess(int node) {
        newest.add(node);
    }

    @Override
    public void onFrame(int from, byte[] buffer, int offset, int length) {
        frames.add(Arrays.copyOfRange(buffer, offset, offset + length));
    }

    @Override
    public void onPeerUp(int node) {
        events.add("up " + node);
    }

    @Override
    public void onReach(int node, boolean reached) {
        reaches.add((reached ? "reaches " : "misses ") + node);
    }

    @Override
    public void onPeerDown(int node, String reason) {
        events.add("down " + node + ": " + reason);
        losses++;
    }
}
