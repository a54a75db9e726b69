package io.ringleader.store.command;

/** Reads the header and the commands of a stamped {@link CommandBatch}. One reader is reused for many batches. */
public final class BatchReader {
    private final CommandReader commands = new CommandReader();
    private byte[] bytes;
    private int offset;
    private int length;

    /** @throws MalformedBytesException if the bytes are not a legal batch */
    public BatchReader open(byte[] array, int batchOffset, int batchLength) {
        CommandBatch.validate(array, batchOffset, batchLength, commands);
        bytes = array;
        offset = batchOffset;
        length = batchLength;
        return this;
    }

    /** Drops all references to the batch. */
    public void release() {
        bytes = null;
        commands.release();
    }

    /** Places the reader of the commands before the first command, and returns it. */
    public CommandReader commands() {
        int headerBytes = CommandBatch.headerBytes(bytes, offset);
        return commands.reset(bytes, offset + headerBytes, length - headerBytes);
    }

    /** Returns the size of the commands that {@link #commands} has not read yet. */
    public int unreadBytes() {
        return offset + length - commands.position();
    }

    /** Whether the leader itself has made the batch. Such a batch has no channel, and nobody repeats it. */
    public boolean isOfLeader() {
        return channelId() == 0;
    }

    public boolean isOfTransactions() {
        return ChannelIds.isOfTransactions(channelId());
    }

    public int channelId() {
        return CommandBatch.channelId(bytes, offset);
    }

    public long incarnation() {
        return CommandBatch.incarnation(bytes, offset);
    }

    public long sequence() {
        return CommandBatch.sequence(bytes, offset);
    }

    public int commandCount() {
        return CommandBatch.commandCount(bytes, offset);
    }

    public long timeMillis() {
        return CommandBatch.timeMillis(bytes, offset);
    }

    public long partitionMaxBytes() {
        return CommandBatch.partitionMaxBytes(bytes, offset);
    }

    public int itemMaxBytes() {
        return CommandBatch.itemMaxBytes(bytes, offset);
    }

    public long mostFreeBytes() {
        return CommandBatch.mostFreeBytes(bytes, offset);
    }

    public byte rules() {
        return CommandBatch.rules(bytes, offset);
    }
}
