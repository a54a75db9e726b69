package io.ringleader.node.status;

import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The ring that a node uses.
 *
 * @param version 0 while the node knows only the ring of its configuration file
 * @param joining the nodes that a newer ring in the configuration file adds
 * @param placement by partition: the nodes that should have its replicas
 */
public record RingFacts(long version, List<Member> members, List<Member> joining, List<List<Integer>> placement) {
    /** @param address where clients reach the node */
    public record Member(int node, String address, Optional<String> zone) {}

    /** Runs on the raft loop. */
    static RingFacts of(NodeParts parts) {
        RingRecord record = parts.ownCluster().rings.ring();
        Map<Integer, HostPort> addresses = NodeList.clientAddresses(
                record,
                parts.config().ringRecord(),
                parts.self().id(),
                parts.peerAddresses().get());
        Ring ring = parts.raft().ring();
        return new RingFacts(
                parts.ownCluster().rings.inForce().isPresent() ? record.version() : 0,
                record.nodes().stream()
                        .map(member -> new Member(
                                member.id(),
                                addresses
                                        .getOrDefault(member.id(), member.client())
                                        .toString(),
                                member.zone()))
                        .toList(),
                joining(record, parts.config().ringRecord()),
                IntStream.range(0, ring.partitions()).mapToObj(ring::replicas).toList());
    }

    private static List<Member> joining(RingRecord ring, RingRecord file) {
        return file.nodes().stream()
                .filter(member ->
                        file.version() > ring.version() && !ring.nodeIds().contains(member.id()))
                .map(member -> new Member(member.id(), member.client().toString(), member.zone()))
                .toList();
    }
}
