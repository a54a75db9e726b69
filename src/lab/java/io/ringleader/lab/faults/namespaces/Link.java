package io.ringleader.lab.faults.namespaces;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** The way of packets from one node to another, by the ids of the two nodes. The opposite direction is another link. */
public record Link(int from, int to) {
    public Link {
        if (from == to) {
            throw new IllegalArgumentException("Node " + from + " has no link to itself.");
        }
    }

    public Link reversed() {
        return new Link(to, from);
    }

    /** The links from each node of one group to each node of another. A node in both groups has no link to itself. */
    public static Set<Link> oneWay(Collection<Integer> from, Collection<Integer> to) {
        Set<Link> links = new LinkedHashSet<>();
        for (int source : from) {
            for (int target : to) {
                if (source != target) {
                    links.add(new Link(source, target));
                }
            }
        }
        return links;
    }

    /** The links in both directions between the nodes of two groups. */
    public static Set<Link> between(Collection<Integer> some, Collection<Integer> others) {
        Set<Link> links = oneWay(some, others);
        links.addAll(oneWay(others, some));
        return links;
    }

    @Override
    public String toString() {
        return from + "->" + to;
    }
}
