package io.ringleader.cli.keys;

import io.ringleader.backup.PartitionWriter;
import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Spool;
import io.ringleader.loop.Reason;
import io.ringleader.store.item.KeyRecord;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.LongStream;

/**
 * The keys of a cluster that begin with a prefix, partition by partition, each key once. The list is in a temporary
 * file, because it may not fit into the heap. So the nodes keep no old items for this list while a user reads it, or
 * while its keys are deleted. Only one iterator may be in use at a time.
 */
final class KeyList implements Iterable<KeyRecord>, Closeable {
    private final FileChannel file;
    private final byte[] prefix;
    private Totals totals = Totals.NONE;

    private KeyList(FileChannel file, byte[] prefix) {
        this.file = file;
        this.prefix = prefix;
    }

    /** @throws CommandFailedException if a partition cannot be read */
    static KeyList fetch(Members members, byte[] prefix, PrintWriter terminal)
            throws IOException, InterruptedException {
        KeyList list = new KeyList(Spool.open(), prefix);
        try {
            new RunningCluster(members).listKeys(list.file, out -> list.new Writer(out), terminal);
            return list;
        } catch (IOException | InterruptedException | RuntimeException e) {
            list.close();
            throw e;
        }
    }

    static CommandFailedException failure(IOException e) {
        return new CommandFailedException(
                "the keys cannot be listed: " + Reason.of(e).replaceFirst("\\.$", "") + ".");
    }

    Totals totals() {
        return totals;
    }

    @Override
    public Iterator<KeyRecord> iterator() {
        try {
            DataInputStream in = new DataInputStream(Spool.read(file));
            return LongStream.range(0, totals.items()).mapToObj(_ -> read(in)).iterator();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static KeyRecord read(DataInputStream in) {
        try {
            byte[] record = new byte[in.readChar()];
            in.readFully(record);
            return KeyRecord.read(ByteBuffer.wrap(record));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Writes each record with the prefix, after its length. */
    private final class Writer implements PartitionWriter {
        private final DataOutputStream out;
        private Totals totalsBefore = Totals.NONE;
        /** Also counts the keys without the prefix. */
        private long items;

        private long itemsBefore;

        Writer(OutputStream out) {
            this.out = new DataOutputStream(out);
        }

        @Override
        public void begin(String cluster, long wallMillis) {
            totals = Totals.NONE;
        }

        @Override
        public void beginPartition(int partition, long index, long lastCas) {}

        @Override
        public void items(byte[] records) throws IOException {
            for (ByteBuffer in = ByteBuffer.wrap(records); in.hasRemaining(); items++) {
                int begin = in.position();
                KeyRecord record = KeyRecord.read(in);
                if (record.key().length >= prefix.length
                        && Arrays.equals(record.key(), 0, prefix.length, prefix, 0, prefix.length)) {
                    out.writeChar(in.position() - begin);
                    out.write(records, begin, in.position() - begin);
                    totals = totals.plus(record);
                }
            }
        }

        @Override
        public void dropPartition() {
            items = itemsBefore;
            totals = totalsBefore;
        }

        @Override
        public void endPartition() {
            itemsBefore = items;
            totalsBefore = totals;
        }

        @Override
        public long items() {
            return items;
        }

        @Override
        public void end() throws IOException {
            out.flush();
        }
    }
}
