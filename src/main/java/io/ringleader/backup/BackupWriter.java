package io.ringleader.backup;

import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Writes a backup. This class is not thread-safe. */
public final class BackupWriter implements PartitionWriter {
    /** The first bytes of a backup that release 0.1.0 wrote. Such a backup has no cas ids. */
    static final byte[] FIRST_MAGIC = "Ringleader backup 1\n".getBytes(StandardCharsets.US_ASCII);

    static final byte[] MAGIC = "Ringleader backup 2\n".getBytes(StandardCharsets.US_ASCII);
    static final int BLOCK_HEADER_BYTES = 9;

    static final byte HEAD = 'H';
    static final byte PARTITION = 'P';
    static final byte ITEMS = 'I';
    static final byte PARTITION_END = 'p';
    static final byte END = 'h';

    private final OutputStream out;
    private int partitions;
    private long items;
    private long itemsBefore;

    public BackupWriter(OutputStream out) {
        this.out = out;
    }

    @Override
    public void begin(String cluster, long wallMillis) throws IOException {
        out.write(MAGIC);
        byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
        block(HEAD, ByteBuffer.allocate(8 + name.length).putLong(wallMillis).put(name));
    }

    @Override
    public void beginPartition(int partition, long index, long lastCas) throws IOException {
        block(
                PARTITION,
                ByteBuffer.allocate(20).putInt(partition).putLong(index).putLong(lastCas));
    }

    /**
     * @param records any number of whole {@link ItemRecord}s
     * @throws MalformedBytesException if the bytes are anything else
     */
    @Override
    public void items(byte[] records) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(records);
        while (in.hasRemaining()) {
            ItemRecord.read(in);
            items++;
        }
        block(ITEMS, in);
    }

    @Override
    public void dropPartition() {
        items = itemsBefore;
    }

    @Override
    public void endPartition() throws IOException {
        partitions++;
        block(PARTITION_END, ByteBuffer.allocate(8).putLong(items - itemsBefore));
        itemsBefore = items;
    }

    @Override
    public long items() {
        return items;
    }

    /** Writes the end of the backup. {@link BackupReader} refuses a file without this end. */
    @Override
    public void end() throws IOException {
        block(END, ByteBuffer.allocate(4).putInt(partitions));
        out.flush();
    }

    /** Writes a block. Its checksum covers the kind and the length, too. */
    private void block(byte kind, ByteBuffer content) throws IOException {
        int length = content.position();
        ByteBuffer header = ByteBuffer.allocate(BLOCK_HEADER_BYTES).put(kind).putInt(length);
        header.putInt(checksum(header.array(), content.array(), length));
        out.write(header.array());
        out.write(content.array(), 0, length);
    }

    static int checksum(byte[] header, byte[] content, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(header, 0, BLOCK_HEADER_BYTES - Integer.BYTES);
        checksum.update(content, 0, length);
        return (int) checksum.getValue();
    }
}
