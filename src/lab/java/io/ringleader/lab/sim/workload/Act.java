package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a client of a {@link Crowd} can send. */
enum Act {
    SET(crowd -> crowd.set(crowd.key(), 0)),
    SET_TO_EXPIRE(crowd -> crowd.set(crowd.key(), crowd.seconds())),
    /** Values change their size, so they leave holes. */
    RESIZE(crowd -> "delete " + crowd.key() + " noreply\r\n" + crowd.setOfAnySize(crowd.key())),
    APPEND(crowd -> crowd.oneIn(4) ? "append " + crowd.key() + " 0 0 1\r\n7" : crowd.set(crowd.key(), 0)),
    DELETE(crowd -> "delete " + crowd.key()),
    INCREMENT(crowd -> "incr " + crowd.key() + pick(crowd.random, " 1", " 1", " 18446744073709551615")),
    GET(crowd -> "get " + crowd.key()),
    GET_SEVERAL(crowd -> "get " + String.join(" ", crowd.keys())),
    GET_AND_TOUCH(
            crowd -> "gat " + (crowd.oneIn(2) ? 0 : crowd.seconds()) + " " + String.join(" ", crowd.keysOfShortLine())),
    META_GET(crowd -> "mg " + crowd.key() + " v N30 R30 t h l"),
    META(crowd -> switch (crowd.random.nextInt(4)) {
        case 0 ->
            "mg " + crowd.key()
                    + crowd.flags("v k t c f s u h l N30 T9 C7 E7 O1 R" + pick(crowd.random, 99, 2_592_001));
        case 1 ->
            "ms " + crowd.key() + " 3" + crowd.flags("c k I F1 N30 C7 E7 T" + pick(crowd.random, 9, 2_000_000_000))
                    + pick(crowd.random, "", " MA", " MP", " ME", " MR") + "\r\n"
                    + pick(crowd.random, "123", " 12", "12 ", "+12", "-12", "1 2", "abc", "-00", "1\t2", "1\b2");
        case 2 -> "md " + crowd.key() + crowd.flags("k I x T9 C7 E7");
        default -> "ma " + crowd.key() + crowd.flags("v t c N30 J5 T9 D9 MD C7 E7");
    }),
    MARK_STALE(crowd -> "md " + crowd.key() + " I T30"),
    /** The node keeps the old versions of the items until the whole pipeline has taken effect. */
    PIPELINE(crowd -> crowd.keys().stream().map(crowd::silentChange).collect(Collectors.joining()) + "mn"),
    CHURN(Crowd::churn),
    TRANSACTION(crowd -> {
        String sets = crowd.keys().stream()
                .distinct()
                .limit(crowd.oneIn(4) ? 1_100 : 2)
                .map(key -> crowd.shareOfSet(key) + "\r\n")
                .collect(Collectors.joining());
        return TextClient.transaction(sets);
    }),
    /** A tiny request makes the partitions copy many values. */
    UPDATES(crowd -> TextClient.transaction(crowd.keys().stream()
            .distinct()
            .limit(crowd.oneIn(4) ? 1_100 : 2)
            .map(crowd::update)
            .collect(Collectors.joining()))),
    /** Most of these waits last until their deadline. */
    WAIT(crowd -> TextClient.transaction("wait " + pick(crowd.random, 0, 5, 100) + "\r\n"
            + pick(
                    crowd.random,
                    "changed " + crowd.key() + " 0",
                    "check " + crowd.key() + " 7",
                    crowd.update(crowd.key())))),
    CONVERSATION(crowd -> crowd.conversation() + Crowd.THEN + (crowd.oneIn(5) ? "rollback" : "commit")),
    STATS(crowd -> "stats "
            + pick(
                    crowd.random,
                    "",
                    "raft",
                    "memory",
                    "settings",
                    "conns",
                    "items",
                    "slabs",
                    "sizes",
                    "transactions",
                    "ring")),
    INSPECT(crowd -> pick(
            crowd.random,
            "version",
            "me " + crowd.key(),
            "verbosity 1",
            "stats reset",
            "cache_memlimit 9",
            "slabs automove 1",
            "stats detail on",
            "nonsense")),
    /** Commands of different kinds meet in the queue of one connection. */
    SEVERAL(Crowd::several),
    /** The client sends this text on a connection of its own, see {@link Blunders}. */
    BLUNDER(crowd -> Blunders.draw(crowd.random, crowd::plainCommand));

    static final List<Act> WRITES = List.of(SET, SET_TO_EXPIRE, RESIZE, PIPELINE, CHURN, TRANSACTION, UPDATES);

    final Function<Crowd, String> command;

    Act(Function<Crowd, String> command) {
        this.command = command;
    }
}
