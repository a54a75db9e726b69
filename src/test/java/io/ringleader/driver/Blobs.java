package io.ringleader.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32C;

/** Numbered values of random bytes. A repeated command changes nothing, and each query returns a digest of all values. */
public final class Blobs implements StateMachine {
    private final Map<Integer, byte[]> blobs = new TreeMap<>();

    /** The log index of each command that this object has applied. */
    final Queue<Long> indexes = new ConcurrentLinkedQueue<>();

    /** A test can let the machine wait or fail. */
    volatile Runnable beforeEachCommand = () -> {};

    public static byte[] put(int number, int bytes) {
        byte[] command = new byte[bytes];
        new SplittableRandom(number).nextBytes(command);
        return ByteBuffer.wrap(command).putInt(number).array();
    }

    Set<Integer> numbers() {
        return blobs.keySet();
    }

    @Override
    public void beforeApply(long index) {
        beforeEachCommand.run();
        indexes.add(index);
    }

    @Override
    public byte[] apply(byte[] command) {
        blobs.put(ByteBuffer.wrap(command).getInt(), command);
        return Integer.toString(blobs.size()).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] question) {
        if (question.length > 0) {
            throw new IllegalArgumentException("A question is empty.");
        }
        CRC32C crc = new CRC32C();
        blobs.values().forEach(crc::update);
        long bytes = blobs.values().stream().mapToLong(blob -> blob.length).sum();
        return (bytes + " bytes, checksum " + crc.getValue()).getBytes(UTF_8);
    }

    @Override
    public void save(OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        out.writeInt(blobs.size());
        for (byte[] blob : blobs.values()) {
            out.writeInt(blob.length);
            out.write(blob);
        }
    }

    @Override
    public void load(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        blobs.clear();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] blob = new byte[in.readInt()];
            in.readFully(blob);
            apply(blob);
        }
    }
}
