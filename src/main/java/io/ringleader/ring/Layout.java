package io.ringleader.ring;

import java.util.Locale;

/** Which nodes may share a partition. In the configuration file, this is {@code ring.placement}. */
public enum Layout {
    /** Any nodes, so each node shares partitions with nearly all other nodes. See {@link Placement}. */
    SPREAD,
    /** Only a few fixed sets of nodes. See {@link Copysets}. */
    COPYSETS;

    /** Returns the word for the configuration file. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
