package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes the commands of an {@link Application}, and checks their answers. A visit is a series of commands for the same
 * key, and each connection makes one visit after the other.
 */
final class ApplicationDialect extends LineDialect {
    /** This time to live is far longer than any measurement, so no item expires. */
    private static final String SECONDS = "86400";

    private static final byte[] VALUE = bytes("VALUE ");

    private enum Command {
        GAT("gat " + SECONDS + " ", "", 1, "END"),
        GET("get ", "", 1, "END"),
        GET_MANY("get ", "", Application.KEYS_PER_GET, "END"),
        SET("set ", " 0 " + SECONDS + " ", 0, "STORED"),
        ADD("add ", " 0 " + SECONDS + " ", 0, "STORED"),
        DELETE("delete ", "", 0, "DELETED"),
        ADD_COUNTER("add ", " 0 " + SECONDS + " 1\r\n0", 0, "STORED", "NOT_STORED"),
        INCR("incr ", " 1", 0);

        final byte[] beforeKey;
        final byte[] afterKey;
        /** How many values the right answer has. */
        final int values;
        /** The lines with which the right answer may end. */
        final List<String> ends;

        Command(String beforeKey, String afterKey, int values, String... ends) {
            this.beforeKey = bytes(beforeKey);
            this.afterKey = bytes(afterKey);
            this.values = values;
            this.ends = List.of(ends);
        }
    }

    private final List<Command> visit;
    private final Command read;
    private final long keys;
    /** Is added to the number of each key, so that short sessions and counters do not meet the items of other loads. */
    private final long firstKey;

    private long sentKey;
    private long answeredKey;
    // These two fields describe the answer that is being read.
    private int values;
    private int rightValues;

    /** @param keys the number of different keys */
    ApplicationDialect(Application application, Contents contents, boolean verify, long keys) {
        super(contents, verify, WrittenKeys.ONE);
        this.keys = keys;
        read = application == Application.GETS_OF_MANY_KEYS ? Command.GET_MANY : Command.GAT;
        visit = switch (application) {
            case SLIDING_SESSIONS, GETS_OF_MANY_KEYS -> List.of(Command.SET);
            case SHORT_SESSIONS -> List.of(Command.ADD, Command.GET, Command.SET, Command.DELETE);
            case RATE_LIMITER -> List.of(Command.ADD_COUNTER, Command.INCR);
        };
        firstKey = switch (application) {
            case SLIDING_SESSIONS, GETS_OF_MANY_KEYS -> 0;
            case SHORT_SESSIONS -> Contents.KEYS_MAX;
            case RATE_LIMITER -> 2 * Contents.KEYS_MAX;
        };
    }

    @Override
    public int requestMaxBytes(int valueBytes) {
        return super.requestMaxBytes(valueBytes) + read.values * (Contents.KEY_BYTES + 1);
    }

    @Override
    public void get(long sequence, long key, ByteBuffer out) {
        write(read, key, 0, out);
    }

    @Override
    public void set(long sequence, long key, int valueBytes, ByteBuffer out) {
        sentKey = step(sequence) == 0 ? key : sentKey;
        write(visit.get(step(sequence)), sentKey, valueBytes, out);
    }

    private int step(long sequence) {
        return (int) (sequence % visit.size());
    }

    /** Returns the key at a place of a command. A get of many keys asks for the drawn key and the keys after it. */
    private long key(long drawn, int place) {
        return firstKey + (drawn + place) % keys;
    }

    private void write(Command command, long key, int valueBytes, ByteBuffer out) {
        out.put(command.beforeKey);
        Contents.putKey(key(key, 0), out);
        for (int place = 1; place < command.values; place++) {
            out.put((byte) ' ');
            Contents.putKey(key(key, place), out);
        }
        out.put(command.afterKey);
        if (command == Command.SET || command == Command.ADD) {
            Decimal.put(valueBytes, out);
            out.put(CRLF);
            contents.putValue(key(key, 0), valueBytes, out);
        }
        out.put(CRLF);
    }

    @Override
    int parse(byte[] in, int at, int lineEnd, int to, long sequence, Answers answers) throws ProtocolException {
        answeredKey = step(sequence) == 0 ? answers.key(sequence) : answeredKey;
        if (startsWith(in, at, lineEnd, VALUE)) {
            return value(in, at, lineEnd, to);
        }
        Command command = answers.isGet(sequence) ? read : visit.get(step(sequence));
        String line = Decimal.text(in, at, lineEnd);
        boolean endsRight = command == Command.INCR
                ? Decimal.parse(in, at, lineEnd - CRLF.length) > 0
                : command.ends.contains(line);
        if (endsRight && values == command.values && rightValues == values) {
            answers.answered(sequence, values > 0 ? AnswerKind.HIT : AnswerKind.STORED, null);
        } else if (line.contains("ERROR")) {
            answers.answered(sequence, AnswerKind.REFUSED, line);
        } else {
            answers.answered(
                    sequence, AnswerKind.WRONG_ANSWER, line + " after " + rightValues + " right values for " + command);
        }
        values = 0;
        rightValues = 0;
        return lineEnd;
    }

    /** Reads one value of an answer. Returns where the next line begins, or -1 if the value is incomplete. */
    private int value(byte[] in, int at, int lineEnd, int to) throws ProtocolException {
        int length = lastNumber(in, at, lineEnd);
        int end = lineEnd + length + CRLF.length;
        if (end > to) {
            return -1;
        }
        long key = key(answeredKey, values++);
        if (!verify
                || (Contents.isKey(key, in, at + VALUE.length, Contents.KEY_BYTES)
                        && contents.isValue(key, in, lineEnd, length))) {
            rightValues++;
        }
        return end;
    }
}
