package io.ringleader.lab.common;

import io.ringleader.lab.protocol.ReplyLine;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A simple client of one node, which sends bytes and reads lines and blocks. Texts are Latin-1, so that every byte is
 * one character. Every read has a time limit. This class is not thread-safe.
 */
public final class SocketClient implements Closeable {
    /** Longer than the command timeouts that the tests configure. */
    private static final Duration USUAL_PATIENCE = Duration.ofSeconds(20);

    private final Socket socket = new Socket();
    private final InputStream in;
    private final OutputStream out;

    public SocketClient(int port) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), USUAL_PATIENCE);
    }

    /** @param patience the limit for each read, and to connect */
    public SocketClient(InetSocketAddress address, Duration patience) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) patience.toMillis());
            socket.connect(address, (int) patience.toMillis());
            in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
            out = socket.getOutputStream();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Changes the limit for each read. */
    public void waitAtMost(Duration patience) throws IOException {
        socket.setSoTimeout((int) patience.toMillis());
    }

    public void send(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    public void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The next line without its end. */
    public String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("The node closed the connection after \"" + text(line) + "\".");
            }
            line.write(b);
        }
        String text = text(line);
        if (!text.endsWith("\r")) {
            throw new IOException("A line does not end with CR LF: \"" + text + "\".");
        }
        return text.substring(0, text.length() - 1);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    /** Reads exactly this many bytes. */
    public String block(int bytes) throws IOException {
        byte[] block = in.readNBytes(bytes);
        if (block.length < bytes) {
            throw new EOFException("The node closed the connection within a block of " + bytes + " bytes.");
        }
        return new String(block, StandardCharsets.ISO_8859_1);
    }

    /**
     * Reads everything until the node closes the connection. If the node closes the connection before it has read
     * everything, the connection is reset, which counts as an end, too.
     */
    public String rest() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            in.transferTo(all);
        } catch (java.net.SocketException _) {
            return text(all);
        }
        return text(all);
    }

    // ---- one command, one answer

    public String command(String line) throws IOException {
        send(line + "\r\n");
        return line();
    }

    public String store(String verb, String key, String value) throws IOException {
        return command(verb + " " + key + " 0 0 " + value.length() + "\r\n" + value);
    }

    public String set(String key, String value) throws IOException {
        return store("set", key, value);
    }

    /** @throws IOException if the connection fails, or if the answer is an error */
    public Optional<String> get(String key) throws IOException {
        return Optional.ofNullable(getAll(key).get(key));
    }

    /**
     * Sends one {@code get} with many keys. Returns the values that were found, in the order of the answer.
     *
     * @throws IOException if the connection fails, or if the answer is an error
     */
    public Map<String, String> getAll(String... keys) throws IOException {
        send("get " + String.join(" ", keys) + "\r\n");
        return values();
    }

    /** Reads VALUE blocks until END. */
    public Map<String, String> values() throws IOException {
        Map<String, String> found = new LinkedHashMap<>();
        for (ReplyLine line = reply(); !line.text().equals("END"); line = reply()) {
            if (!line.isItem()) {
                throw new IOException("Neither VALUE nor END: \"" + line.text() + "\".");
            }
            found.put(line.key(), blockOf(line));
        }
        return found;
    }

    public ReplyLine reply() throws IOException {
        return new ReplyLine(line());
    }

    /** Reads the block that follows this line, and its line end. */
    public String blockOf(ReplyLine line) throws IOException {
        String block = block(line.blockBytes());
        block(2);
        return block;
    }

    /** @throws IOException if the connection fails, or if the answer is an error */
    public Map<String, String> stats(String argument) throws IOException {
        send(("stats " + argument).strip() + "\r\n");
        Map<String, String> stats = new LinkedHashMap<>();
        for (String line = line(); !line.equals("END"); line = line()) {
            String[] words = line.split(" ", 3);
            if (words.length < 3 || !words[0].equals("STAT")) {
                throw new IOException("Neither STAT nor END: \"" + line + "\".");
            }
            stats.put(words[1], words[2]);
        }
        return stats;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
