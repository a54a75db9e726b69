package io.ringleader.lab.sim.workload;

import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.workload.Key.Sequel;
import io.ringleader.lab.sim.workload.Key.Use;
import io.ringleader.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;

/** The keys of a run. Clients use a few of them often and most of them seldom. Every partition has at least one key. */
final class Keys {
    static final int NAME_MAX_BYTES = 250;
    private static final int TRIES = 4;
    private static final List<Use> USES =
            List.of(Use.MIXED, Use.TIMED, Use.MIXED, Use.WORDS, Use.TIMED, Use.TALLY, Use.MIXED, Use.TIMED);

    /** The hashes of each two of these keys are equal in all bits that a hash table and a snapshot use. */
    private static final String TWINS = "twin2wsd twin5cu3 twin5xrq twin6gx3 twin64mo twin9bta twin4nsa twinaa7f";

    private final Iterator<String> twins;
    private final Random random;
    private final boolean hasPartitionKeys;
    private final Key[] inUse;
    private final List<Key> all = new ArrayList<>();

    Keys(Random random, RingRecord record, int count) {
        Ring ring = record.ring();
        int partitions = record.partitions();
        hasPartitionKeys = record.hasPartitionKeys();
        this.random = random;
        twins = List.of(TWINS.split(" ")).listIterator(random.nextInt(3) == 0 ? 0 : 8);
        inUse = new Key[Math.max(partitions, count)];
        int firstUse = random.nextInt(USES.size());
        for (int i = 0; i < inUse.length; i++) {
            String name = draw();
            while (i < partitions && partitionOf(name, ring) != i) {
                name = draw();
            }
            add(i, new Key(name, USES.get((firstUse + i) % USES.size())));
        }
    }

    private static int partitionOf(String name, Ring ring) {
        byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
        return ring.partitionOf(bytes, 0, bytes.length);
    }

    private void add(int place, Key key) {
        inUse[place] = key;
        all.add(key);
    }

    /**
     * Returns a new key. It may contain all bytes except spaces and control characters. Sometimes it has the greatest
     * length.
     */
    private String draw() {
        if (twins.hasNext()) {
            return twins.next();
        }
        StringBuilder name = new StringBuilder("k" + all.size());
        int numbered = name.length();
        boolean plain = random.nextBoolean();
        int length = random.nextInt(12) == 0 ? NAME_MAX_BYTES : name.length() + 1 + random.nextInt(12);
        while (name.length() < length) {
            int c = plain ? 'a' + random.nextInt(26) : '!' + random.nextInt(0x100 - '!');
            if (plain || c < 0x7f || c > 0xa0) {
                name.append((char) c);
            }
        }
        if (hasPartitionKeys && length > numbered + 3) {
            // Braces replace random characters. They may be empty, or one of them may be missing.
            String braces = Draws.pick(random, "{a}", "{a}", "{b}", "{}", "{", "}{");
            name.replace(length - braces.length(), length, braces);
        }
        return name.toString();
    }

    /** Returns all keys that were ever used. */
    List<Key> all() {
        return all;
    }

    /** Returns a key whose item was flushed, and that no client has read since; null if there is none. */
    Key flushed() {
        return all.stream()
                .filter(key -> key.sequel == Sequel.STORED_AND_FLUSHED && !key.isBusy())
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a random key for the next command. Returns null if too many commands are under way for each key that was
     * tried.
     */
    Key pick() {
        for (int i = 0; i < TRIES; i++) {
            double drawn = random.nextDouble();
            int place = (int) (inUse.length * drawn * drawn * drawn);
            if (inUse[place].isWorn()) {
                add(place, new Key(draw(), inUse[place].use));
            }
            if (!inUse[place].isBusy()) {
                return inUse[place];
            }
        }
        return null;
    }

    /**
     * Returns the given key, and perhaps other keys with the same {@link Use}.
     *
     * @param more the largest number of other keys
     */
    List<Key> pickWith(Key first, int more) {
        List<Key> picked = new ArrayList<>(List.of(first));
        for (int i = 0; i < more; i++) {
            Key next = pick();
            if (next != null && next.use == first.use && !picked.contains(next)) {
                picked.add(next);
            }
        }
        return picked;
    }
}
