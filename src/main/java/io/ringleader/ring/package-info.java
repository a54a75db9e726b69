/**
 * The placement of keys and replicas. A key hashes to a partition, and a consistent-hash ring places each partition on
 * nodes. All functions are pure. Their results for the same input must never change. Otherwise nodes would no longer
 * find stored data.
 *
 * <p>Read {@code Ring} first, which finds the partition of a key with {@code Hashing}. Then read the classes that build
 * a ring: {@code Zones} divides the replicas among zones, {@code Placement} chooses their nodes, and
 * {@code PreferredLeaders} chooses the leaders. {@code Copysets} places the partitions on a few sets of nodes if the
 * {@code Layout} asks for this. Read {@code RingPlan} last: it lists the replicas that move when one ring replaces
 * another.
 */
package io.ringleader.ring;
