package io.ringleader.lab.sim.memory;

import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What clients do to a cluster whose memory is full. Each of these needs memory besides the items. */
enum Pressure {
    GET(items -> "get " + String.join(" ", items.some(20))),
    GAT(items -> "gat 0 " + String.join(" ", items.ofOnePartition(7))),
    /** The node saves the old versions of the items until the whole pipeline has taken effect. */
    TOUCH_PIPELINE(items -> items.some(200).stream()
                    .map(key -> "touch " + key + " 86400 noreply\r\n")
                    .collect(Collectors.joining())
            + "mn"),
    OVERWRITE(items -> items.set(items.next(), 1)),
    /** Values change their size, so they leave holes. */
    RESIZE(items -> "delete " + items.any() + " noreply\r\n"
            + items.set(items.any(), items.random().nextDouble())),
    APPEND(items -> items.set(items.any(), 0.01).replaceFirst("set", "append")),
    /** More items than there is room for. */
    ADD(items -> items.set(items.fresh(), 1)),
    TRANSACTION(items -> {
        String sets =
                items.some(2).stream().map(key -> items.set(key, 0.4) + "\r\n").collect(Collectors.joining());
        return "append ringleader:transaction 0 0 " + sets.length() + "\r\n" + sets;
    }),
    /** Clients ask for many values, and do not read them. */
    UNREAD_GET(GET.command, true),
    UNREAD_GAT(GAT.command, true),
    /** A backup begins and hangs, so the node keeps the old versions of all items that clients overwrite. */
    UNREAD_BACKUP(items -> "backup " + items.nextPartition() + " " + Pressure.HOLDER + " cas", true);

    /** The number by which the backup holds transactions back. */
    static final int HOLDER = 7;

    final Function<Items, String> command;
    /** Whether the client never reads the answer. */
    final boolean isUnread;

    Pressure(Function<Items, String> command) {
        this(command, false);
    }

    Pressure(Function<Items, String> command, boolean isUnread) {
        this.command = command;
        this.isUnread = isUnread;
    }

    String words() {
        return "full memory: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
