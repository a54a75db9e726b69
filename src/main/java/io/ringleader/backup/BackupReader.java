package io.ringleader.backup;

import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.item.ItemRecord;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads a backup from its beginning to its end, and checks every byte. This class is not thread-safe. */
public final class BackupReader {
    private static final int BLOCK_MAX_BYTES = 1 << 30;

    /** Receives the items, in the order of the file. */
    public interface ItemTaker {
        void accept(ItemRecord item) throws IOException;
    }

    /**
     * What a backup contains.
     *
     * @param cluster name of the cluster
     * @param wallMillis when the backup was begun, as Unix time in milliseconds
     * @param lastCas the highest cas id (the version number of an item) that the cluster had given before the backup; 0
     *     if unknown
     */
    public record Summary(String cluster, long wallMillis, int partitions, long items, long valueBytes, long lastCas) {}

    private final DataInputStream in;
    private final ItemTaker taker;
    private String cluster;
    private long wallMillis;
    private int partitions;
    private long items;
    private long itemsOfPartition;
    private long valueBytes;
    private long lastCas;
    private boolean hasCasIds;
    /** The kinds of blocks that are allowed next. */
    private String expected = "H";

    private boolean ended;
    private long position;

    private BackupReader(InputStream in, ItemTaker taker) {
        this.in = new DataInputStream(in);
        this.taker = taker;
    }

    /**
     * Reads the whole file, and passes each item to the taker.
     *
     * @throws BackupException if the file is damaged or incomplete. The taker has already received the items before the
     *     damage
     */
    public static Summary read(InputStream in, ItemTaker taker) throws IOException {
        BackupReader reader = new BackupReader(in, taker);
        reader.magic();
        while (!reader.ended) {
            reader.block();
        }
        if (in.read() >= 0) {
            throw reader.damaged("there is something behind its end");
        }
        return new Summary(
                reader.cluster, reader.wallMillis, reader.partitions, reader.items, reader.valueBytes, reader.lastCas);
    }

    private void magic() throws IOException {
        byte[] magic = in.readNBytes(BackupWriter.MAGIC.length);
        if (magic.length == 0) {
            throw new BackupException("It is empty, so it is no backup.");
        }
        hasCasIds = Arrays.equals(magic, BackupWriter.MAGIC);
        if (!hasCasIds && !Arrays.equals(magic, BackupWriter.FIRST_MAGIC)) {
            throw new BackupException("This is no backup that this release can read.");
        }
        position = magic.length;
    }

    private void block() throws IOException {
        byte[] header = new byte[BackupWriter.BLOCK_HEADER_BYTES];
        byte[] content;
        try {
            in.readFully(header);
            int length = ByteBuffer.wrap(header).getInt(1);
            if (length < 0 || length > BLOCK_MAX_BYTES) {
                throw damaged("a block has a length of " + length + " bytes");
            }
            content = in.readNBytes(length);
            if (content.length < length) {
                throw new EOFException();
            }
        } catch (EOFException _) {
            throw new BackupException("The file ends after " + partitions + " partitions, before its end: it was not"
                    + " written completely, or cut off.");
        }
        if (BackupWriter.checksum(header, content, content.length)
                != ByteBuffer.wrap(header).getInt(5)) {
            throw damaged("a checksum is wrong");
        }
        try {
            take(header[0], ByteBuffer.wrap(content));
        } catch (MalformedBytesException e) {
            throw damaged(e.getMessage());
        }
        position += header.length + content.length;
    }

    private void take(byte kind, ByteBuffer content) throws IOException {
        if (expected.indexOf(kind) < 0) {
            throw damaged("there is a block of kind " + (char) kind + " where one of " + expected + " belongs");
        }
        switch (kind) {
            case BackupWriter.HEAD -> {
                wallMillis = content.getLong();
                cluster = StandardCharsets.UTF_8.decode(content).toString();
                expected = "Ph";
            }
            case BackupWriter.PARTITION -> {
                expected = "Ip";
                itemsOfPartition = 0;
                lastCas = Math.max(lastCas, hasCasIds ? content.getLong(Integer.BYTES + Long.BYTES) : 0);
            }
            case BackupWriter.ITEMS -> items(content);
            case BackupWriter.PARTITION_END -> {
                expected = "Ph";
                partitions++;
                require(content.getLong(), itemsOfPartition, "items");
            }
            case BackupWriter.END -> {
                ended = true;
                require(content.getInt(), partitions, "partitions");
            }
            default -> throw new IllegalStateException("No block of kind " + (char) kind + " is expected anywhere.");
        }
    }

    private void items(ByteBuffer content) throws IOException {
        while (content.hasRemaining()) {
            ItemRecord item = ItemRecord.read(content);
            itemsOfPartition++;
            items++;
            valueBytes += item.value().length;
            taker.accept(item);
        }
    }

    private void require(long announced, long found, String what) throws BackupException {
        if (announced != found) {
            throw damaged("it announces " + announced + " " + what + " and has " + found);
        }
    }

    private BackupException damaged(String how) {
        return new BackupException("The backup is damaged near byte " + position + ": " + how + ".");
    }
}
