import io.ringleader.lab.movejudge.Groups;
import io.ringleader.lab.movejudge.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Another design: the new group fetches the data, and tells the old group to forget it. A partition begins no move
 * before its last move has ended. Its index joins the number of the move and the log index. The commands of this class
 * name no partition in their second word.
 */
final class Shards implements Machine {
    private static final String ELSEWHERE = "ELSEWHERE";

    private final int group;
    private final List<Shard> shards = new ArrayList<>();
    /** For each partition: 'A'bsent, 'F'etching, 'C'onfirming, 'S'erving or 'O'ffering. */
    private char[] phases;
    private final long[] epochs;

    Shards(int group, List<Integer> owners, Supplier<Alarms> newAlarms) {
        this.group = group;
        phases = new char[owners.size()];
        epochs = new long[owners.size()];
        for (int p = 0; p < owners.size(); p++) {
            shards.add(new Shard(newAlarms.get()));
            phases[p] = owners.get(p) == group ? 'S' : 'A';
        }
    }

    @Override
    public String apply(long index, String command) {
        String[] words = command.split("[ ,]", 3);
        int p = Integer.parseInt(words[1]);
        if (words[0].equals("client")) {
            return serves(p) ? shards.get(p).apply(epochs[p] << 32 | index, words[2]) : ELSEWHERE;
        }
        if (words[0].equals("move")) {
            if (phases[p] == 'S') {
                phases[p] = 'O';
                epochs[p]++;
            }
            return "";
        }
        String[] rest = words[2].split(",", 2);
        long epoch = Long.parseLong(rest[0]);
        if (words[0].equals("offer") && epoch > epochs[p]) {
            phases[p] = 'F';
            epochs[p] = epoch;
        }
        switch (epoch == epochs[p] ? phases[p] + words[0] : "") {
            case "Ofetch" -> {
                return data(p);
            }
            case "Fdata" -> {
                load(p, rest[1]);
                phases[p] = 'C';
            }
            case "Oforget" -> {
                shards.get(p).clear();
                phases[p] = 'A';
            }
            case "Cforgotten" -> phases[p] = 'S';
            default -> {}
        }
        return "";
    }

    private boolean serves(int p) {
        return phases[p] == 'S' || phases[p] == 'C';
    }

    @Override
    public String read(String command) {
        String[] words = command.split(" ", 3);
        int p = Integer.parseInt(words[1]);
        return serves(p) ? shards.get(p).read(words[2]) : ELSEWHERE;
    }

    void tick(Groups groups) {
        for (int p = 0; p < phases.length; p++) {
            String move = "," + p + "," + epochs[p];
            switch (phases[p]) {
                case 'O' -> groups.send(1 - group, "offer" + move, _ -> {});
                case 'F' -> groups.send(1 - group, "fetch" + move, data -> {
                    if (!data.isEmpty()) {
                        groups.send(group, "data" + move + "," + data, _ -> {});
                    }
                });
                case 'C' -> groups.send(1 - group, "forget" + move, _ -> groups.send(group, "forgotten" + move, _ -> {}));
                default -> {}
            }
        }
    }

    private String data(int p) {
        return shards.get(p).saveSessions() + ";" + shards.get(p).saveItems();
    }

    private void load(int p, String data) {
        shards.get(p).loadSessions(data.split(";")[0]);
        shards.get(p).loadItems(data.split(";")[1]);
    }

    @Override
    public String save() {
        StringBuilder state = new StringBuilder().append(phases);
        for (int p = 0; p < phases.length; p++) {
            state.append(' ').append(epochs[p]).append(' ').append(data(p));
        }
        return state.toString();
    }

    @Override
    public void load(String state) {
        String[] words = state.split(" ");
        phases = words[0].toCharArray();
        for (int p = 0; p < phases.length; p++) {
            epochs[p] = Long.parseLong(words[1 + 2 * p]);
            load(p, words[2 + 2 * p]);
        }
    }
}
