package io.ringleader.it;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How to read the answers of one protocol. After each packet, the test sends a last command, whose answer marks the end
 * of the answers.
 */
enum Dialect {
    TEXT {
        /**
         * The read waits for all earlier writes, even those with {@code noreply}. The answer to {@code version} marks
         * the end, because no script sends this command.
         */
        @Override
        byte[] last(CommandScript.Packet packet) {
            return bytes(filler(packet) + "get ~\r\nversion\r\n");
        }

        @Override
        Answer read(SocketClient client) throws IOException {
            return Answer.read(client);
        }

        @Override
        boolean isLast(Answer answer) {
            return answer.line().startsWith("VERSION ");
        }
    },
    BINARY {
        /** The read waits for all earlier writes, even quiet ones. The answer to the noop marks the end. */
        @Override
        byte[] last(CommandScript.Packet packet) {
            ByteBuffer last = ByteBuffer.allocate(2 * BinaryNotation.HEADER_BYTES + 1);
            last.putInt(0x8009_0001).putInt(0).putInt(1).putInt(LAST_OPAQUE).putLong(0);
            last.put((byte) '~');
            last.putInt(0x800a_0000).putInt(0).putInt(0).putInt(LAST_OPAQUE).putLong(0);
            return last.array();
        }

        /**
         * Returns one answer. Statistics may consist of many packets, so their answer says only whether there were any.
         */
        @Override
        Answer read(SocketClient client) throws IOException {
            Answer answer = readPacket(client);
            Answer end = answer;
            while (end.line().startsWith(STATISTIC) && !end.line().contains(" key= ")) {
                end = readPacket(client);
            }
            return end == answer ? answer : new Answer(end.line().replace("bin ", "bin list "), end.data());
        }

        @Override
        boolean isLast(Answer answer) {
            return answer.line().startsWith("bin 0a ") && answer.line().contains(LAST_OPAQUE_WORD);
        }
    };

    /** The number of answers to the lines that follow each text packet: two errors, and END. */
    static final int LAST_TEXT_ANSWERS = 3;

    private static final int LAST_OPAQUE = 0xffff_ffff;
    private static final String LAST_OPAQUE_WORD = " opaque=ffffffff ";
    private static final String STATISTIC = "bin 10 status=0 ";
    private static final int RESPONSE_MAGIC = 0x81;

    private static final Pattern SHORT_NUMBER = Pattern.compile("(?<!\\w)\\d{1,4}(?!\\d)");
    private static final String FILLER = "~".repeat(500) + "\r\n";

    abstract byte[] last(CommandScript.Packet packet);

    abstract Answer read(SocketClient client) throws IOException;

    abstract boolean isLast(Answer answer);

    static Dialect of(CommandScript.Packet packet) {
        return packet.isBinary() ? BINARY : TEXT;
    }

    /** Reads all answers up to the answer to the last command, which is not returned. */
    List<Answer> readToLast(SocketClient client) throws IOException {
        List<Answer> answers = new ArrayList<>();
        for (Answer answer = read(client); !isLast(answer); answer = read(client)) {
            answers.add(answer);
        }
        return answers;
    }

    /**
     * These lines follow each packet. If a command announces a longer value than it has, the server takes these lines
     * for the rest of the value. Otherwise it answers them with errors.
     */
    private static String filler(CommandScript.Packet packet) {
        int swallowedMax = 0;
        for (String command : packet.commands()) {
            for (Matcher number = SHORT_NUMBER.matcher(command); number.find(); ) {
                swallowedMax = Math.max(swallowedMax, Integer.parseInt(number.group()));
            }
        }
        return "~~\r\n" + FILLER.repeat(1 + swallowedMax / FILLER.length());
    }

    /** Reads one packet as a line of words, with its value as the data. */
    private static Answer readPacket(SocketClient client) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(bytes(client.block(BinaryNotation.HEADER_BYTES)));
        int magic = header.get() & 0xff;
        if (magic != RESPONSE_MAGIC) {
            throw new IOException("A packet begins with the byte " + magic + ", an answer begins with 129.");
        }
        int opcode = header.get() & 0xff;
        int keyBytes = header.getShort() & 0xffff;
        int extrasBytes = header.get() & 0xff;
        int dataType = header.get();
        int status = header.getShort() & 0xffff;
        int bodyBytes = header.getInt();
        int opaque = header.getInt();
        long cas = header.getLong();
        String extras = HexFormat.of().formatHex(bytes(client.block(extrasBytes)));
        String key = CommandScript.escape(client.block(keyBytes)).replace(" ", "\\x20");
        String value = client.block(bodyBytes - extrasBytes - keyBytes);
        String line = String.format(
                "bin %02x status=%x type=%d extras=%s key=%s opaque=%08x cas=%s",
                opcode, status, dataType, extras, key, opaque, Long.toUnsignedString(cas));
        return new Answer(line, value);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
    }
}
