package io.ringleader.lab.ringlet;

import java.util.List;

/**
 * Cuts the input of one client into commands. A command is a line, and some lines announce a value that follows them. TCP
 * may split the input anywhere, so the parser keeps an incomplete command until the rest arrives.
 */
final class Parser {
    static final int LINE_MAX_BYTES = 8 * 1024;
    static final int VALUE_MAX_BYTES = 64 * 1024;

    private final StringBuilder input = new StringBuilder();

    /** What remains of the last command. After a value that is too large, these bytes may not have arrived yet. */
    private long bytesToSkip;

    void add(CharSequence received) {
        input.append(received);
    }

    /** Takes the next command from the input, and returns its steps. Returns no steps if the command is incomplete. */
    List<Step> takeCommand() {
        int skipped = (int) Math.min(bytesToSkip, input.length());
        input.delete(0, skipped);
        bytesToSkip -= skipped;

        int newline = input.indexOf("\n");
        int lineBytes = newline < 0 ? input.length() : newline + 1;
        if (lineBytes > LINE_MAX_BYTES) {
            String error = "CLIENT_ERROR a line has at most " + LINE_MAX_BYTES + " bytes";
            return List.of(new Step.Reply(error, false), new Step.Close()); // the line may announce a value
        }
        if (newline < 0) {
            return List.of();
        }
        CommandLine line = new CommandLine(input.substring(0, newline));
        if (line.valueBytes().isPresent()) {
            return takeWithValue(line, lineBytes, line.valueBytes().getAsLong());
        }
        bytesToSkip = lineBytes;
        return line.steps("");
    }

    /** Takes the announced value even if the command is refused. Otherwise the value would be executed as the next command. */
    private List<Step> takeWithValue(CommandLine line, int lineBytes, long valueBytes) {
        long commandBytes = lineBytes + valueBytes + "\r\n".length();
        if (valueBytes > VALUE_MAX_BYTES) {
            bytesToSkip = commandBytes;
            return line.refuse("a value has at most " + VALUE_MAX_BYTES + " bytes");
        }
        if (input.length() < commandBytes) {
            return List.of();
        }
        bytesToSkip = commandBytes;
        String rest = input.substring(lineBytes, (int) commandBytes);
        if (!rest.endsWith("\r\n")) {
            return line.refuse("bad data chunk: the value must have " + valueBytes + " bytes, and then end its line");
        }
        return line.steps(rest.substring(0, (int) valueBytes));
    }
}
