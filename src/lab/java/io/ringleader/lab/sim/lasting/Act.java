package io.ringleader.lab.sim.lasting;

import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.TextClient;
import java.util.Random;
import java.util.function.Supplier;

/** A kind of command that the clients of a {@link LastingRun} send. */
enum Act {
    SET,
    SET_TO_EXPIRE,
    GET,
    GET_SEVERAL,
    GET_AND_TOUCH,
    DELETE,
    INCREMENT,
    APPEND,
    META_GET,
    MARK_STALE,
    TRANSACTION,
    STATS;

    private static final int VALUE_MAX_BYTES = 15;
    private static final int APPEND_ONE_IN = 4;
    private static final int KEYS_OF_GET = 40;

    /** @param keys returns a random key of the client */
    String command(Random random, Supplier<String> keys) {
        String key = keys.get();
        String value = "7".repeat(1 + random.nextInt(VALUE_MAX_BYTES));
        return switch (this) {
            case SET -> TextClient.set(key, 0, value);
            case SET_TO_EXPIRE -> TextClient.set(key, 1 + random.nextInt(3), value);
            case GET -> "get " + key;
            case GET_SEVERAL -> "get" + (" " + key + " " + keys.get()).repeat(KEYS_OF_GET / 2);
            case GET_AND_TOUCH -> "gat " + (1 + random.nextInt(3)) + " " + key;
            case DELETE -> "delete " + key;
            case INCREMENT -> "incr " + key + " 1";
            // mostly sets, so that no value keeps growing
            case APPEND ->
                random.nextInt(APPEND_ONE_IN) > 0 ? TextClient.set(key, 0, value) : "append " + key + " 0 0 1\r\n7";
            case META_GET -> "mg " + key + " v N30 R30 t";
            case MARK_STALE -> "md " + key + " I T30";
            case TRANSACTION -> transaction(key, value, keys);
            case STATS -> Settings.pick(random, "stats", "stats raft", "stats memory", "stats settings", "stats conns");
        };
    }

    private static String transaction(String key, String value, Supplier<String> keys) {
        String other = keys.get();
        while (other.equals(key)) {
            other = keys.get();
        }
        String sets = TextClient.set(key, 0, value) + "\r\n" + TextClient.set(other, 0, value) + "\r\n";
        return "append ringleader:transaction 0 0 " + sets.length() + "\r\n" + sets;
    }
}
