package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * A command on its way to a partition. The same bytes go to other nodes and into the log, so a write never loses its id.
 *
 * @param id the same in all copies of a write
 */
record Request(WriteId id, Command command) {
    /** Names a write: its session, and its number within the session, from 1 on (§8). */
    record WriteId(long session, long sequence) {
        /** For commands that may safely take effect twice: reads, and the opening of a session. */
        static final WriteId NONE = new WriteId(0, 0);

        WriteId next() {
            return new WriteId(session, sequence + 1);
        }
    }

    /** Only the value may contain spaces, so it comes last. */
    byte[] encode() {
        String text = id.session() + " " + id.sequence() + " " + command.verb() + " " + command.key() + " "
                + command.flags() + " " + command.number() + " " + command.value();
        return text.getBytes(ISO_8859_1);
    }

    static Request decode(byte[] bytes) {
        String[] fields = new String(bytes, ISO_8859_1).split(" ", 7);
        if (fields.length < 7) {
            throw new IllegalArgumentException("A request has 7 fields, not " + fields.length + ".");
        }
        WriteId id = new WriteId(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
        long flags = Long.parseLong(fields[4]);
        long number = Long.parseLong(fields[5]);
        return new Request(id, new Command(Command.Verb.valueOf(fields[2]), fields[3], flags, number, fields[6]));
    }
}
