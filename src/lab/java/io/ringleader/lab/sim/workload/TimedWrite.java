package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One way to give an item its time to live, or to change an item that must keep its time to live. */
record TimedWrite(Frame frame, Verb verb, Exptime.Kind kind) {
    enum Frame {
        PLAIN,
        ONE_REQUEST,
        /** From {@code begin} to {@code commit}. */
        CONVERSATION
    }

    enum Verb {
        SET,
        ADD,
        REPLACE,
        CAS,
        TOUCH,
        GAT,
        META,
        ONCE,
        APPEND,
        PREPEND,
        INCR,
        DECR;

        boolean keepsExpiry() {
            return this == APPEND || this == PREPEND || this == INCR || this == DECR;
        }

        boolean needsItem() {
            return this != SET && this != ADD && this != META && this != ONCE;
        }

        private boolean isAllowedIn(Frame frame) {
            return frame == Frame.ONE_REQUEST ? this != GAT && this != META : this != ONCE;
        }
    }

    /** Returns each command in each frame, with each kind of exptime. */
    static List<TimedWrite> all() {
        List<TimedWrite> all = new ArrayList<>();
        for (Frame frame : Frame.values()) {
            for (Verb verb : Verb.values()) {
                if (verb.isAllowedIn(frame)) {
                    List.of(Exptime.Kind.values()).forEach(kind -> all.add(new TimedWrite(frame, verb, kind)));
                }
            }
        }
        return all;
    }

    /** Returns whether the exptime stands in a transaction in one request. Otherwise the rule of memcached applies. */
    private boolean hasRuleOfRequests() {
        return frame == Frame.ONE_REQUEST && !verb.keepsExpiry();
    }

    Exptime drawExptime(Random random, long nowSeconds) {
        long datesFrom = hasRuleOfRequests() ? Exptime.LATE_DATES_FROM : Exptime.MEMCACHED_DATES_FROM;
        return new Exptime(kind.draw(random, nowSeconds), datesFrom);
    }

    /** Returns the plain command that stores the item before the write, if the write needs an item. */
    List<String> preparation(String key, Exptime exptime, Random random) {
        long first = verb.keepsExpiry() ? exptime.number() : pick(random, 0, 3_600);
        return verb.needsItem() ? List.of("set " + key + " 0 " + first + " 1\r\n7") : List.of();
    }

    /** In half of the transactions, a second key often adds a second partition. */
    List<String> commands(String key, Exptime exptime, String casId, Random random) {
        List<String> commands = new ArrayList<>(List.of(command(key, exptime.number(), casId, random)));
        if (frame != Frame.PLAIN && random.nextBoolean()) {
            commands.add(TextClient.set(key + "b", 60, "x"));
        }
        if (frame == Frame.ONE_REQUEST) {
            return List.of(TextClient.transaction(String.join("\r\n", commands) + "\r\n"));
        } else if (frame == Frame.CONVERSATION) {
            commands.add(0, "begin");
            commands.add("commit");
        }
        return commands;
    }

    private String command(String key, long exptime, String casId, Random random) {
        long ignored = pick(random, Exptime.Kind.values()).draw(random, Exptime.LATE_DATES_FROM * 3 / 2);
        return switch (verb) {
            case SET -> "set " + key + " 0 " + exptime + " 1\r\nx";
            case ADD -> "add " + key + " 0 " + exptime + " 1\r\nx";
            case REPLACE -> "replace " + key + " 0 " + exptime + " 1\r\nx";
            case CAS -> "cas " + key + " 0 " + exptime + " 1 " + casId + "\r\nx";
            case TOUCH -> "touch " + key + " " + exptime;
            case GAT -> "gat " + exptime + " " + key;
            case META -> "ms " + key + " 1 T" + exptime + "\r\nx";
            case ONCE -> "once " + key + " " + exptime;
            case APPEND -> "append " + key + " 0 " + ignored + " 1\r\ny";
            case PREPEND -> "prepend " + key + " 0 " + ignored + " 1\r\ny";
            case INCR -> "incr " + key + " 5";
            case DECR -> "decr " + key + " 5";
        };
    }
}
