import io.ringleader.lab.movejudge.Groups;
import io.ringleader.lab.movejudge.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Stage 2: the state machine of one group. In this draft, no partition ever moves, which is enough for stage 1. */
final class Shards implements Machine {
    /** The reply to a client's request if this group does not serve the partition. */
    static final String ELSEWHERE = "ELSEWHERE";

    /** What this group knows of one partition. */
    private static final class Slot {
        Shard shard;
        boolean serves;
    }

    private final int group;
    private final List<Slot> slots = new ArrayList<>();

    /**
     * @param group the group of this server: 0 or 1
     * @param owners for each partition, the group that serves it at first
     */
    Shards(int group, List<Integer> owners, Supplier<Alarms> newAlarms) {
        this.group = group;
        for (int owner : owners) {
            Slot slot = new Slot();
            slot.shard = new Shard(newAlarms.get());
            slot.serves = owner == group;
            slots.add(slot);
        }
    }

    /** Gets "client PARTITION REQUEST", "move PARTITION GROUP", and the commands that you send in tick. */
    @Override
    public String apply(long index, String command) {
        String[] words = command.split(" ", 3);
        Slot slot = slots.get(Integer.parseInt(words[1]));
        if (words[0].equals("client")) {
            return slot.serves ? slot.shard.apply(index, words[2]) : ELSEWHERE;
        }
        // TODO Stage 2
        throw new UnsupportedOperationException("Write the command " + words[0] + " in Shards.apply.");
    }

    /** Gets only "client PARTITION REQUEST". */
    @Override
    public String read(String command) {
        String[] words = command.split(" ", 3);
        Slot slot = slots.get(Integer.parseInt(words[1]));
        return slot.serves ? slot.shard.read(words[2]) : ELSEWHERE;
    }

    /** Called every 100 ms at each server that believes that it leads. Its state may be old. */
    void tick(Groups groups) {
        // TODO Stage 2
    }

    @Override
    public String save() {
        // TODO Stage 2: also save and load all that you add to the state
        return slots.stream()
                .map(slot -> slot.shard.saveItems() + " " + slot.shard.saveSessions())
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void load(String state) {
        String[] lines = state.split("\n");
        for (int partition = 0; partition < lines.length; partition++) {
            String[] words = lines[partition].split(" ", -1);
            slots.get(partition).shard.loadItems(words[0]);
            slots.get(partition).shard.loadSessions(words[1]);
        }
    }
}
