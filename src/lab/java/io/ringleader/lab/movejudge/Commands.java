package io.ringleader.lab.movejudge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Parts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The keys of a run, and the commands that the machines get. */
final class Commands {
    /** The partitions that the clients use, and that move. Each has one key. */
    static final List<Integer> PARTITIONS = List.of(0, 1, 2);

    static final int COUNTER = 0;
    static final int NAME = 1;
    static final int LOCK = 2;

    private final Parts ringlet;
    private final List<String> keys;
    private final Map<String, Call> calls = new HashMap<>();

    Commands(Parts ringlet) {
        this.ringlet = ringlet;
        keys = List.of(keyIn(COUNTER, "count"), keyIn(NAME, "name"), keyIn(LOCK, "lock"));
    }

    private String keyIn(int partition, String word) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> word + number)
                .filter(key -> ringlet.partitionOf(key) == partition)
                .findFirst()
                .orElseThrow();
    }

    String key(int partition) {
        return keys.get(partition);
    }

    int partitionOf(Call call) {
        return ringlet.partitionOf(call.key());
    }

    Call gets(int partition) {
        return Call.of(Call.Verb.GETS, key(partition));
    }

    String client(Call call) {
        String command = "client " + partitionOf(call) + " " + new String(ringlet.encode(call), ISO_8859_1);
        calls.put(command, call);
        return command;
    }

    static String move(int partition, int group) {
        return "move " + partition + " " + group;
    }

    boolean isOfClient(String command) {
        return calls.containsKey(command);
    }

    /** Shows a client's request as the client would type it. */
    String describe(String command) {
        return isOfClient(command) ? calls.get(command).toString() : Story.quote(command);
    }

    /** The page asks the student to name the partition in the second word of a command. */
    static Story.Topic topicOf(String command) {
        String[] words = command.split(" ", 3);
        boolean hasPartition = words.length > 1 && words[1].length() == 1 && Character.isDigit(words[1].charAt(0));
        return new Story.OfPartition(hasPartition ? Integer.parseInt(words[1]) : -1);
    }
}
