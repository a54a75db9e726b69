package io.ringleader.lab.sim;

import io.ringleader.lab.protocol.ReplyLine;
import io.ringleader.lab.trace.TraceRecorder;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A memcached client of a {@link Target}: one connection that speaks the text protocol. */
public final class TextClient implements ConnectionHandler {
    /** The answer that is reported if the connection ends before the real answer arrives. */
    public static final String LOST = "(connection lost)";

    private static final long REPEAT_MILLIS = 200;
    private static final Pattern ITEM = Pattern.compile("VALUE (\\S+) (\\d+) \\d+(?: (\\d+))?\r\n(.*)\r\n");

    /** @param casId null unless the command was {@code gets} */
    public record Item(String key, String flags, String casId, String value) {}

    /** Observes a connection. */
    public interface Listener {
        Listener NONE = (answer, waitedMillis) -> {};

        /**
         * Called for each answer that a consumer has waited for.
         *
         * @param waitedMillis the time since the command was sent, or since the previous answer if that came later
         */
        void answered(String answer, long waitedMillis);

        /** Called instead of the other methods by clients that match answers to commands themselves. */
        default void answered(String command, int silentBefore, long sentMillis, String answer, long waitedMillis) {}

        /** @param isAnswered whether a consumer waits for an answer to this text */
        default void sent(String text, boolean isAnswered) {}

        default void stoppedReading() {}

        /** Called if the connection ends although the client has not closed it. */
        default void lost() {}
    }

    private final World world;
    private final long patienceMillis;
    private final Supplier<String> traceOnFailure;
    private final Tracing tracing;
    private final int number;
    private final StringBuilder input = new StringBuilder();
    /** How far {@link #input} was already searched for the end of the next answer. */
    private int scanned;

    private final ArrayDeque<Consumer<String>> waiting = new ArrayDeque<>();
    private final List<String> unasked = new ArrayList<>();
    private final StringBuilder unsent = new StringBuilder();
    private Connection connection;
    private boolean closed;
    private boolean saidAll;
    /** Whether {@link #close} was called, perhaps before the connection was open. */
    private boolean isUnwanted;

    /** Until this time, {@link #ask} repeats a read that has failed. */
    private long repeatsUntilMillis;

    private Listener listener = Listener.NONE;
    private long waitsSinceMillis;

    /** @param patienceMillis how long {@link #ask} waits for an answer before it fails */
    public TextClient(World world, long patienceMillis) {
        this(world, patienceMillis, () -> "", new Tracing(TraceRecorder.OFF, null, null, null, 0));
    }

    TextClient(World world, long patienceMillis, Supplier<String> traceOnFailure, Tracing tracing) {
        this.world = world;
        this.patienceMillis = patienceMillis;
        this.traceOnFailure = traceOnFailure;
        this.tracing = tracing;
        number = tracing.clientIsThere();
    }

    /** Returns a {@code set} command with its value. */
    public static String set(String key, int exptime, String value) {
        return store("set", key, exptime, value);
    }

    /** Returns a command such as {@code add} or {@code append} with its value. */
    public static String store(String verb, String key, int exptime, String value) {
        return verb + " " + key + " 0 " + exptime + " " + value.length() + "\r\n" + value;
    }

    /** Adds {@code noreply} to the first line of the command. */
    public static String noreply(String command) {
        int lineEnd = command.indexOf("\r\n");
        return lineEnd < 0
                ? command + " noreply"
                : command.substring(0, lineEnd) + " noreply" + command.substring(lineEnd);
    }

    /** Returns the request for a transaction of these commands, which must each end with a line end. */
    public static String transaction(CharSequence commands) {
        return store("append", "ringleader:transaction", 0, commands.toString());
    }

    /** Returns whether a command with this answer may or may not have taken effect. */
    public static boolean isUnknown(String answer) {
        return answer.equals(LOST) || answer.contains("outcome unknown");
    }

    /** Returns the items in the answer to a get. Their values must contain no line end. */
    public static List<Item> items(String answer) {
        return ITEM.matcher(answer)
                .results()
                .map(item -> new Item(item.group(1), item.group(2), item.group(3), item.group(4)))
                .toList();
    }

    public void inform(Listener newListener) {
        listener = newListener;
    }

    /** Lets {@link #ask} repeat failed reads for this time, because nodes may still apply their logs. */
    TextClient repeatingReads(long millis) {
        repeatsUntilMillis = world.wallMillis() + millis;
        return this;
    }

    // ---- asking

    /** Sends the command and its line end. The consumer receives the answer without its last line end. */
    public void send(String command, Consumer<String> answer) {
        if (closed) {
            answer.accept(LOST);
            return;
        }
        write(command + "\r\n", tracing.asked(number, command, answer));
    }

    /** Like {@link #send}, but closes the connection and reports {@link #LOST} if no answer comes within this time. */
    public void sendWithin(long millis, String command, Consumer<String> answer) {
        boolean[] isAnswered = new boolean[1];
        Consumer<String> once = text -> {
            if (!isAnswered[0]) {
                isAnswered[0] = true;
                answer.accept(text);
            }
        };
        send(command, once);
        world.after(millis, () -> {
            if (!isAnswered[0]) {
                close();
                once.accept(LOST);
            }
        });
    }

    /**
     * Sends nothing, but waits for one more answer. Use this if a command has several answers: {@link #send} waits only
     * for the first of them.
     */
    public void expect(Consumer<String> answer) {
        if (closed) {
            answer.accept(LOST);
        } else {
            write("", answer);
        }
    }

    /**
     * Sends the text unchanged. Each answer goes to the consumer that has waited longest, or to {@link #unasked} if no
     * consumer waits.
     */
    public void sendOnly(String text) {
        write(text, null);
    }

    /** @param answer null if no consumer waits for an answer to this text */
    private void write(String text, Consumer<String> answer) {
        listener.sent(text, answer != null);
        if (answer != null) {
            waitsSinceMillis = waiting.isEmpty() ? world.wallMillis() : waitsSinceMillis;
            waiting.add(answer);
        }
        unsent.append(text);
        flush();
    }

    private void flush() {
        if (connection != null && unsent.length() > 0) {
            byte[] bytes = unsent.toString().getBytes(StandardCharsets.ISO_8859_1);
            unsent.setLength(0);
            connection.write(bytes, 0, bytes.length);
        }
    }

    /** Sends the command, runs the world until the answer has arrived, and returns the answer. */
    public String ask(String command) {
        String[] answer = new String[1];
        send(command, text -> answer[0] = text);
        if (!world.runUntil(() -> answer[0] != null, patienceMillis)) {
            throw new SimulationFailure(
                    FailureKind.LIVENESS,
                    "No answer within " + patienceMillis + " ms to: "
                            + command.substring(0, Math.min(100, command.length())) + "\n" + traceOnFailure.get(),
                    null);
        }
        if (world.wallMillis() < repeatsUntilMillis && answer[0].contains("SERVER_ERROR not read")) {
            world.runUntil(() -> false, REPEAT_MILLIS);
            return ask(command);
        }
        return answer[0];
    }

    /** Reads one key. Returns its value, or null if there is none. Fails on any other answer. */
    public String value(String key) {
        String answer = ask("get " + key);
        if (answer.equals("END")) {
            return null;
        }
        if (!answer.startsWith("VALUE ")) {
            throw new AssertionError("get " + key + " was answered " + answer + ".\n" + traceOnFailure.get());
        }
        return valueOf(answer);
    }

    /** Returns the value from the answer to a {@code get} of one key. The answer must contain a value. */
    public static String valueOf(String answer) {
        return answer.substring(answer.indexOf("\r\n") + 2, answer.length() - "\r\nEND".length());
    }

    /** Returns the answers for which no consumer waited. */
    public List<String> unasked() {
        return unasked;
    }

    public int waiting() {
        return waiting.size();
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns whether the node has closed its side of the connection in good order, after its last answer. */
    public boolean endedInOrder() {
        return saidAll;
    }

    public void setReading(boolean on) {
        if (!on) {
            listener.stoppedReading();
        }
        connection.setReading(on);
    }

    /** Tells the node that the client sends nothing more. Answers may still arrive. */
    public void endOutput() {
        ((VirtualConnection) connection).endOutput();
    }

    /** Returns the longest silence that a simulated server has seen between two bytes since {@link #forgetGaps}. */
    public long longestGapNanos() {
        return ((VirtualConnection) connection).longestGapNanos();
    }

    public void forgetGaps() {
        if (connection != null) {
            ((VirtualConnection) connection).forgetGaps();
        }
    }

    public void close() {
        isUnwanted = true;
        if (connection != null) {
            connection.close("the client is done");
        }
    }

    // ---- the connection

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        flush();
        if (isUnwanted) {
            close();
        }
    }

    @Override
    public int onBytes(ByteBuffer in) {
        input.append(
                new String(in.array(), in.arrayOffset() + in.position(), in.remaining(), StandardCharsets.ISO_8859_1));
        in.position(in.limit());
        int end = endOfAnswer();
        int start = 0;
        while (end > 0) {
            String answer = input.substring(start, end - 2);
            start = end;
            scanned = end;
            Consumer<String> asker = waiting.poll();
            if (asker == null) {
                unasked.add(answer);
            } else {
                listener.answered(answer, world.wallMillis() - waitsSinceMillis);
                waitsSinceMillis = world.wallMillis();
                asker.accept(answer);
            }
            end = endOfAnswer();
        }
        input.delete(0, start);
        scanned -= start;
        return 0;
    }

    /**
     * Returns where the next answer in {@link #input} ends, or 0 if the answer is not complete. Remembers in
     * {@link #scanned} how far it has searched, so that it searches each line only once.
     */
    private int endOfAnswer() {
        while (true) {
            int lineEnd = input.indexOf("\r\n", scanned);
            if (lineEnd < 0) {
                return 0;
            }
            ReplyLine line = new ReplyLine(input.substring(scanned, lineEnd));
            int blockBytes = line.blockBytes();
            int end = lineEnd + 2 + (blockBytes < 0 ? 0 : blockBytes + 2);
            if (input.length() < end) {
                return 0;
            } else if (line.endsReply()) {
                return end;
            }
            scanned = end;
        }
    }

    @Override
    public void onOutputDrained() {
        // The client writes little.
    }

    @Override
    public boolean onInputEnded() {
        saidAll = true;
        return false;
    }

    @Override
    public void onClosed(String reason) {
        closed = true;
        if (!isUnwanted) {
            listener.lost();
        }
        while (!waiting.isEmpty()) {
            waiting.poll().accept(LOST);
        }
        tracing.clientIsGone(number);
    }
}
