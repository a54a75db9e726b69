package io.ringleader.it;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A request of the binary protocol as one line of a {@link CommandScript}, for example <code>{bin op=01 key=a
 * extras=0000000500000064 value=hello cas=a}</code>. Only the opcode is required. These are the other fields:
 *
 * <ul>
 * <li>{@code key} and {@code value} have the escapes of a script. Spaces and braces are written as {@code \xHH}.
 * <li>{@code fill=n} is a value of n bytes.
 * <li>{@code cas} is a number, or a key: then the CAS id that was last seen at this key is sent.
 * <li>{@code cut=n} is a pause after n bytes.
 * <li>{@code magic} (in hex) and {@code body} (the length of the body) replace the right values in the header, to make
 *     a request invalid.
 * </ul>
 *
 * <p>The opaque contains the first byte of the key, and the opcode. So it tells to which key an answer belongs.
 */
final class BinaryNotation {
    static final int HEADER_BYTES = 24;
    private static final String BEGIN = "{bin ";
    private static final int MAGIC = 0x80;
    /** Each opaque ends with CR LF, to check that line ends have no meaning in the binary protocol. */
    private static final int OPAQUE_END = 0x0d0a;

    private BinaryNotation() {}

    static boolean isBinary(String command) {
        return command.startsWith(BEGIN);
    }

    private static Map<String, String> fields(String command) {
        return Arrays.stream(
                        command.substring(BEGIN.length(), command.length() - 1).split(" "))
                .map(field -> field.split("=", 2))
                .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, last) -> last, HashMap::new));
    }

    /**
     * Writes the bytes of the request.
     *
     * @param cas returns the CAS id for a key
     * @param parts receives the parts that end within this request
     */
    static void append(String command, UnaryOperator<String> cas, ByteArrayOutputStream part, List<byte[]> parts) {
        Map<String, String> fields = fields(command);
        byte[] bytes = bytes(fields, cas);
        int cut = Math.min(bytes.length, Integer.parseInt(fields.getOrDefault("cut", "0")));
        if (cut > 0) {
            part.write(bytes, 0, cut);
            parts.add(part.toByteArray());
            part.reset();
        }
        part.write(bytes, cut, bytes.length - cut);
    }

    private static byte[] bytes(Map<String, String> fields, UnaryOperator<String> cas) {
        byte[] key = unescaped(fields.getOrDefault("key", ""));
        byte[] extras = HexFormat.of().parseHex(fields.getOrDefault("extras", ""));
        String fill = fields.get("fill");
        byte[] value = fill == null
                ? unescaped(fields.getOrDefault("value", ""))
                : "v".repeat(Integer.parseInt(fill)).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        int bodyBytes = key.length + extras.length + value.length;
        int opcode = Integer.parseInt(fields.get("op"), 16);
        int first = key.length == 0 ? 0 : key[0] & 0xff;
        return ByteBuffer.allocate(HEADER_BYTES + bodyBytes)
                .put((byte) (fields.containsKey("magic") ? Integer.parseInt(fields.get("magic"), 16) : MAGIC))
                .put((byte) opcode)
                .putShort((short) key.length)
                .put((byte) extras.length)
                .put((byte) 0)
                .putShort((short) 0)
                .putInt((int) Long.parseLong(fields.getOrDefault("body", Integer.toString(bodyBytes))))
                .putInt(first << 24 | opcode << 16 | OPAQUE_END)
                .putLong(cas(fields.getOrDefault("cas", "0"), cas))
                .put(extras)
                .put(key)
                .put(value)
                .array();
    }

    private static long cas(String text, UnaryOperator<String> cas) {
        return Character.isDigit(text.charAt(0)) ? Long.parseUnsignedLong(text) : CommandScript.casBeside(text, cas);
    }

    private static byte[] unescaped(String text) {
        return CommandScript.parts(text, key -> "0").get(0);
    }

    /** The key of a request, taken from the opaque of its answer. Empty if the request has no key. */
    static String keyOf(int opaque) {
        return opaque >>> 24 == 0 ? "" : Character.toString((char) (opaque >>> 24));
    }
}
