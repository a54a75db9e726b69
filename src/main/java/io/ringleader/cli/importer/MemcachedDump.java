package io.ringleader.cli.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.cli.common.Input;
import io.ringleader.cli.importer.ItemReader.Found;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that {@code memcached-tool dump} has written. This class is not thread-safe.
 *
 * <p>Before 1.4.26, memcached gives an item without expiry the time of its own start as expiry. In the file, such an
 * item looks like an item that has expired since the dump. If the import guessed wrong, it would lose an item, or keep
 * an expired lock forever. So it reports such items, and the operator decides.
 */
final class MemcachedDump implements ItemSource {
    /** Without DOTALL, the dot would not match the byte 0x85, which is a part of many letters in UTF-8. */
    private static final Pattern ADD =
            Pattern.compile("add (.{1,250}) (-?\\d{1,20}) (-?\\d{1,12})? (\\d{1,9})", Pattern.DOTALL);

    private static final int LINE_MAX_BYTES = 1_000;

    private final Input file;
    private final OptionalLong noExpiry;
    private final ImportTally tally;
    /** Whether an item has the expiry 0. Then the file is from a release that marks items without expiry with 0. */
    private boolean hasZero;
    /** The earliest expiry that has passed, in seconds. Only this time can be the start of memcached. */
    private long earliest = Long.MAX_VALUE;

    private long itemsAtEarliest;

    /** @param noExpiry the time that marks items without expiry in this file; empty if the operator has not given it */
    MemcachedDump(Input file, OptionalLong noExpiry, ImportTally tally) {
        this.file = file;
        this.noExpiry = noExpiry;
        this.tally = tally;
    }

    @Override
    public void list(Taker taker) throws IOException, InterruptedException {
        long all = file.size();
        long done = 0;
        try (InputStream in = file.open()) {
            for (byte[] line = line(in); line.length > 0; line = line(in)) {
                Matcher add = ADD.matcher(new String(line, ISO_8859_1).stripTrailing());
                if (done == 0 && new String(line, ISO_8859_1).startsWith("Ringleader backup ")) {
                    throw new IOException(file + " is a backup. Use \"ringleader restore\", with --keep-existing if"
                            + " the cluster has items");
                } else if (!add.matches()) {
                    throw new IOException(file + ": no item begins at byte " + done
                            + ", where a line \"add KEY FLAGS EXPTIME LENGTH\" must be. The file was not written by"
                            + " \"memcached-tool dump\", or was changed or cut off since");
                }
                byte[] value = in.readNBytes(Integer.parseInt(add.group(4)));
                done += line.length + value.length;
                byte[] end = line(in);
                if (value.length < Integer.parseInt(add.group(4)) || !new String(end, ISO_8859_1).isBlank()) {
                    throw new IOException(
                            file + ": the value of " + add.group(1) + " does not have the length that stands before it."
                                    + " The file was cut off or changed at byte " + done + " or before");
                }
                done += end.length;
                byte[] key = add.group(1).getBytes(ISO_8859_1);
                Found found = add.group(3) == null
                        ? new Found(null, "whose expiry memcached-tool 1.5.9 to 1.5.13 has left out of the file")
                        : item(key, add.group(2), Long.parseLong(add.group(3)), value);
                if (found.item() != null) {
                    taker.take(found.item(), line.length + value.length, file.position(), all);
                } else if (found.leftOut() != null) {
                    tally.leftOut(found.leftOut(), key);
                }
            }
        } finally {
            countEarliest();
        }
    }

    /** Returns the item. If it has expired, counts it instead. */
    private Found item(byte[] key, String flags, long exptime, byte[] value) {
        hasZero |= exptime == 0;
        if (exptime == 0 || exptime == noExpiry.orElse(0)) {
            return Found.of(key, flags, ItemRecord.NEVER, value);
        } else if (exptime * 1_000 > System.currentTimeMillis()) {
            return Found.of(key, flags, exptime * 1_000, value);
        }
        if (exptime < earliest) {
            tally.gone(itemsAtEarliest);
            itemsAtEarliest = 0;
            earliest = exptime;
        }
        if (exptime == earliest) {
            itemsAtEarliest++;
        } else {
            tally.gone(1);
        }
        return Found.NOTHING;
    }

    private void countEarliest() throws IOException {
        // memcached has started before the file was written, so a later time is a real expiry
        if (itemsAtEarliest == 0 || hasZero || noExpiry.isPresent() || earliest * 1_000 >= file.writtenMillis()) {
            tally.gone(itemsAtEarliest);
        } else {
            tally.leftOut(
                    itemsAtEarliest,
                    "that expired at " + Instant.ofEpochSecond(earliest) + " or never expire (if memcached is older"
                            + " than 1.4.26 and started then, repeat the command with --no-expiry " + earliest
                            + ", otherwise with --no-expiry 0)");
        }
    }

    /** Returns the next line with its line end; empty at the end of the file. */
    private static byte[] line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int b = 0;
        while (b != '\n' && line.size() < LINE_MAX_BYTES) {
            b = in.read();
            if (b < 0) {
                break;
            }
            line.write(b);
        }
        return line.toByteArray();
    }
}
