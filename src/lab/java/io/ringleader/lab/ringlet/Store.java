package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The items of one partition, and what memcached's commands do to them. It knows nothing of Raft or of the network. */
final class Store {
    /** @param version changes with each write. {@code gets} shows it, and {@code cas} compares it */
    private record Item(long flags, long version, String value) {}

    private final Map<String, Item> items = new HashMap<>();

    /** A missing key has an empty reply: the client sees only the END of its get. */
    String read(Command command) {
        Item item = items.get(command.key());
        if (item == null) {
            return "";
        }
        String header = "VALUE " + command.key() + " " + item.flags() + " "
                + item.value().length();
        String version = command.verb() == Command.Verb.GETS ? " " + item.version() : "";
        return header + version + "\r\n" + item.value();
    }

    /** A write that fails must return an error, and not throw: it is in the log, so it would stop every replica. */
    String write(Command command, long version) {
        Item old = items.get(command.key());
        return switch (command.verb()) {
            case SET -> set(command, version);
            case ADD -> old == null ? set(command, version) : "NOT_STORED";
            case CAS -> old == null ? "NOT_FOUND" : compareAndSet(command, old, version);
            case INCR -> old == null ? "NOT_FOUND" : increment(command, old, version);
            case DELETE -> items.remove(command.key()) == null ? "NOT_FOUND" : "DELETED";
            case GET, GETS, WHERE, OPEN_SESSION -> "SERVER_ERROR " + command.verb() + " is not a write";
        };
    }

    private String set(Command command, long version) {
        items.put(command.key(), new Item(command.flags(), version, command.value()));
        return "STORED";
    }

    private String compareAndSet(Command command, Item old, long version) {
        return old.version() == command.number() ? set(command, version) : "EXISTS";
    }

    /** As in memcached, the sum wraps around at 2^64, and spaces fill up a value that would become shorter. */
    private String increment(Command command, Item old, long version) {
        try {
            long count = Long.parseUnsignedLong(old.value().strip());
            String sum = Long.toUnsignedString(count + command.number());
            String padding = " ".repeat(Math.max(0, old.value().length() - sum.length()));
            items.put(command.key(), new Item(old.flags(), version, sum + padding));
            return sum;
        } catch (NumberFormatException _) {
            return "CLIENT_ERROR cannot increment or decrement non-numeric value";
        }
    }

    void save(DataOutput out) throws IOException {
        out.writeInt(items.size());
        for (Map.Entry<String, Item> entry : items.entrySet()) {
            writeText(out, entry.getKey());
            out.writeLong(entry.getValue().flags());
            out.writeLong(entry.getValue().version());
            writeText(out, entry.getValue().value());
        }
    }

    void load(DataInput in) throws IOException {
        items.clear();
        for (int left = in.readInt(); left > 0; left--) {
            items.put(readText(in), new Item(in.readLong(), in.readLong(), readText(in)));
        }
    }

    /** {@link DataOutput#writeUTF} is too short for the largest values. */
    private static void writeText(DataOutput out, String text) throws IOException {
        out.writeInt(text.length());
        out.write(text.getBytes(ISO_8859_1));
    }

    private static String readText(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
