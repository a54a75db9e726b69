package io.ringleader.driver;

import io.ringleader.raft.Durable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads a {@link LogFile} of format 1, which release 0.5.0 wrote. Its header has only the number of the format, and its salt is 0.
 * A replica writes its log again at each start, so the first start converts the file.
 */
final class FirstLogFormat {
    /** Each file was created with the records Created, HardState and SnapshotPoint. */
    private static final int FIRST_RECORDS = 3;

    private FirstLogFormat() {}

    static boolean isFormatOf(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == 1;
    }

    static List<Durable> read(Path file, byte[] bytes) throws IOException {
        return new LogBlocks(file, bytes, 0).readFrom(1, (records, end) -> records.size() >= FIRST_RECORDS);
    }
}
