package io.ringleader.lab.movejudge;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

/**
 * The commands that wait at a busy leader, in the order of their arrival. Each command waits only once. Suppose a slow
 * Raft commits ten entries in a second: then the copies that each tick sends would leave no room for other commands.
 */
final class Backlog {
    private static final int COMMANDS_MAX = 30;

    private record Key(String command, boolean isRead) {}

    private final SequencedMap<Key, Runnable> waiting = new LinkedHashMap<>();

    /** Returns false if the command waits already, or if there is no room. */
    boolean offer(String command, boolean isRead, Runnable submit) {
        return waiting.size() < COMMANDS_MAX && waiting.putIfAbsent(new Key(command, isRead), submit) == null;
    }

    void submitUntil(BooleanSupplier isBusy) {
        while (!waiting.isEmpty() && !isBusy.getAsBoolean()) {
            waiting.pollFirstEntry().getValue().run();
        }
    }
}
