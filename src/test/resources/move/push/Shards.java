import io.ringleader.lab.movejudge.Groups;
import io.ringleader.lab.movejudge.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The shards of the hints: the old group keeps a partition's data, and sends it until the new group confirms. */
final class Shards implements Machine {
    static final String ELSEWHERE = "ELSEWHERE";

    private enum Phase { SERVING, SENDING, ABSENT }

    private static final class Slot {
        Shard shard;
        Phase phase;
        /** The number of the last move of this partition that this group knows. */
        long move;
        /** Takes the place of the log index, which may be lower in the next group. */
        long requests;

        String pack() {
            return move + " " + requests + " " + shard.saveItems() + " " + shard.saveSessions();
        }

        void unpack(String parcel) {
            String[] words = parcel.split(" ");
            move = Long.parseLong(words[0]);
            requests = Long.parseLong(words[1]);
            shard.loadItems(words[2]);
            shard.loadSessions(words[3]);
        }
    }

    private final int group;
    private final List<Slot> slots = new ArrayList<>();

    Shards(int group, List<Integer> owners, Supplier<Alarms> newAlarms) {
        this.group = group;
        for (int owner : owners) {
            Slot slot = new Slot();
            slot.shard = new Shard(newAlarms.get());
            slot.phase = owner == group ? Phase.SERVING : Phase.ABSENT;
            slots.add(slot);
        }
    }

    @Override
    public String apply(long index, String command) {
        String[] words = command.split(" ", 3);
        Slot slot = slots.get(Integer.parseInt(words[1]));
        switch (words[0]) {
            case "client" -> {
                return serves(slot) ? slot.shard.apply(++slot.requests, words[2]) : ELSEWHERE;
            }
            case "move" -> {
                if (slot.phase == Phase.SERVING) {
                    slot.phase = Phase.SENDING;
                    slot.move++;
                }
            }
            case "install" -> {
                if (Long.parseLong(words[2].split(" ")[0]) > slot.move) {
                    slot.unpack(words[2]);
                    slot.phase = Phase.SERVING;
                }
            }
            case "drop" -> {
                if (slot.phase == Phase.SENDING && Long.parseLong(words[2]) == slot.move) {
                    slot.shard.clear();
                    slot.phase = Phase.ABSENT;
                }
            }
            default -> throw new IllegalArgumentException(command);
        }
        return "OK";
    }

    private static boolean serves(Slot slot) {
        return slot.phase == Phase.SERVING;
    }

    @Override
    public String read(String command) {
        String[] words = command.split(" ", 3);
        Slot slot = slots.get(Integer.parseInt(words[1]));
        return serves(slot) ? slot.shard.read(words[2]) : ELSEWHERE;
    }

    void tick(Groups groups) {
        for (int partition = 0; partition < slots.size(); partition++) {
            Slot slot = slots.get(partition);
            if (slot.phase == Phase.SENDING) {
                String drop = "drop " + partition + " " + slot.move;
                Runnable sendDrop = () -> groups.send(group, drop, _ -> {});
                groups.send(1 - group, "install " + partition + " " + slot.pack(), _ -> sendDrop.run());
            }
        }
    }

    @Override
    public String save() {
        return slots.stream().map(slot -> slot.phase + " " + slot.pack()).collect(Collectors.joining("\n"));
    }

    @Override
    public void load(String state) {
        String[] lines = state.split("\n");
        for (int partition = 0; partition < lines.length; partition++) {
            String[] words = lines[partition].split(" ", 2);
            slots.get(partition).phase = Phase.valueOf(words[0]);
            slots.get(partition).unpack(words[1]);
        }
    }
}
