package io.ringleader.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** A queue of jobs with sessions, and with a planted mistake. A command is "CLIENT NUMBER add|take|done JOB". */
final class Jobs implements StateMachine {
    enum Mistake {
        NONE,
        CLOCK_IN_RESULT,
        CLOCK_IN_STATE,
        CLOCK_OF_SECONDS,
        STATIC_FIELD,
        IDENTITY_HASH,
        THROWS_IF_EMPTY,
        RESULT_IS_REUSED,
        QUERY_CHANGES,
        SAVE_DRAINS,
        HASHMAP_ORDER,
        OMITS_FIELD,
        OMITS_FLUSH,
        LOAD_KEEPS_OLD_STATE,
        RETRY_COUNTS_TWICE,
        ONLY_LAST_COPY_IS_KNOWN,
        COPY_HAS_NO_RESULT,
        OMITS_SESSIONS,
        CLOCK_AGAINST_DEADLINE,
        ENUM_HASH,
        SET_OF_ORDER
    }

    private record Last(long number, String result) {}

    private static final AtomicLong SHARED_TICKETS = new AtomicLong();
    private static final long DEADLINE_MILLIS = System.currentTimeMillis() + 86_400_000;

    private final Mistake mistake;
    private final Set<String> waiting;
    /** For each job, when its worker must be done. */
    private final Map<String, Long> running = new LinkedHashMap<>();

    private final Map<String, Last> sessions = new HashMap<>();
    private final byte[] buffer = new byte[12];
    private long tickets;

    Jobs(Mistake mistake) {
        this.mistake = mistake;
        waiting = is(Mistake.HASHMAP_ORDER) ? new HashSet<>() : new LinkedHashSet<>();
    }

    static void script(Random random, StateMachineCheck.Group group) {
        for (int number = 1; number <= 60; number++) {
            String verb = List.of("add", "add", "take", "take", "done").get(random.nextInt(5));
            String command = "c" + random.nextInt(3) + " " + number + " " + verb + " job" + random.nextInt(40);
            group.submitUntilKnown(command.getBytes(UTF_8));
            group.read(("job" + random.nextInt(40)).getBytes(UTF_8));
        }
    }

    private boolean is(Mistake other) {
        return mistake == other;
    }

    @Override
    public byte[] apply(byte[] command) {
        String[] words = new String(command, UTF_8).split(" ");
        long number = Long.parseLong(words[1]);
        Last last = sessions.getOrDefault(words[0], new Last(0, ""));
        boolean isCopy = is(Mistake.ONLY_LAST_COPY_IS_KNOWN) ? number == last.number : number <= last.number;
        if (!isCopy || is(Mistake.RETRY_COUNTS_TWICE)) {
            last = new Last(number, execute(words[2], words[3]));
            sessions.put(words[0], last);
        } else if (is(Mistake.COPY_HAS_NO_RESULT)) {
            return null;
        }
        if (is(Mistake.RESULT_IS_REUSED)) {
            System.arraycopy("%-12s".formatted(last.result).getBytes(UTF_8), 0, buffer, 0, buffer.length);
            return buffer;
        }
        return last.result.getBytes(UTF_8);
    }

    private String execute(String verb, String job) {
        boolean isLate = is(Mistake.CLOCK_AGAINST_DEADLINE) && System.currentTimeMillis() > DEADLINE_MILLIS;
        return switch (verb) {
            case "add" -> !isLate && waiting.add(job) ? "added" : "refused";
            case "done" -> running.remove(job) == null ? "unknown" : "done";
            default -> waiting.isEmpty() && !is(Mistake.THROWS_IF_EMPTY) ? "empty" : take();
        };
    }

    private String take() {
        String job = is(Mistake.IDENTITY_HASH)
                ? firstByHash(waiting.stream().map(StringBuilder::new).toList())
                : waiting.iterator().next();
        waiting.remove(job);
        running.put(job, endOfWork());
        tickets++;
        return job + " " + ticket();
    }

    private long endOfWork() {
        return switch (mistake) {
            case CLOCK_IN_STATE -> System.currentTimeMillis() + 30_000;
            case CLOCK_OF_SECONDS -> System.currentTimeMillis() / 1_000 + 30;
            default -> 0;
        };
    }

    private String ticket() {
        return switch (mistake) {
            case STATIC_FIELD -> "#" + SHARED_TICKETS.incrementAndGet();
            case CLOCK_IN_RESULT -> "#" + System.currentTimeMillis();
            case ENUM_HASH -> firstByHash(List.of(Mistake.values()));
            case SET_OF_ORDER -> Set.of("a", "b", "c", "d").iterator().next();
            default -> "#" + tickets;
        };
    }

    private static String firstByHash(List<?> objects) {
        return new HashSet<>(objects).iterator().next().toString();
    }

    @Override
    public byte[] query(byte[] question) {
        String job = new String(question, UTF_8);
        if (is(Mistake.QUERY_CHANGES) && waiting.remove(job)) {
            waiting.add(job); // as a LinkedHashMap in access order does
        }
        return (waiting.contains(job) ? "waits" : running.containsKey(job) ? "runs" : "unknown").getBytes(UTF_8);
    }

    @Override
    public void save(OutputStream stream) throws IOException {
        DataOutputStream out =
                new DataOutputStream(is(Mistake.OMITS_FLUSH) ? new BufferedOutputStream(stream) : stream);
        out.writeLong(is(Mistake.OMITS_FIELD) ? 0 : tickets);
        out.writeInt(waiting.size());
        for (String job : waiting) {
            out.writeUTF(job);
        }
        if (is(Mistake.SAVE_DRAINS)) {
            waiting.clear();
        }
        out.writeInt(running.size());
        for (Map.Entry<String, Long> job : running.entrySet()) {
            out.writeUTF(job.getKey());
            out.writeLong(job.getValue());
        }
        Map<String, Last> saved = is(Mistake.OMITS_SESSIONS) ? Map.of() : sessions;
        out.writeInt(saved.size());
        for (Map.Entry<String, Last> session : saved.entrySet()) {
            out.writeUTF(session.getKey());
            out.writeLong(session.getValue().number);
            out.writeUTF(session.getValue().result);
        }
    }

    @Override
    public void load(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        if (!is(Mistake.LOAD_KEEPS_OLD_STATE)) {
            waiting.clear();
            running.clear();
            sessions.clear();
        }
        tickets = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            waiting.add(in.readUTF());
        }
        for (int left = in.readInt(); left > 0; left--) {
            running.put(in.readUTF(), in.readLong());
        }
        for (int left = in.readInt(); left > 0; left--) {
            sessions.put(in.readUTF(), new Last(in.readLong(), in.readUTF()));
        }
    }
}
