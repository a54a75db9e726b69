package io.ringleader.cli.admin;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Reason;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.wal.LogListing;
import io.ringleader.storage.wal.LogListing.LogRecord;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Op;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader log}: prints the write-ahead log of a node as text. */
@Command(
        name = "log",
        description = {
            "Shows the write-ahead log in a data directory, one record in each line, even if the log is damaged. Changes nothing.",
            "Exit code: 0, or 1 if something is damaged."
        },
        mixinStandardHelpOptions = true)
public final class LogCommand extends Subcommand {
    private static final int COMMANDS_SHOWN = 4;
    private static final int KEY_SHOWN = 40;

    @Parameters(paramLabel = "DIR", description = "The data directory.")
    private Path directory;

    @Option(names = "--partition", paramLabel = "N", description = "Show only this partition.")
    private Integer partition;

    private final CommandReader reader = new CommandReader();
    private String file = "";
    private boolean isDamaged;

    @Override
    public Integer call() {
        if (!Files.isDirectory(directory.resolve("wal"))) {
            throw new CommandFailedException(directory + " has no directory wal, so it is no data directory.");
        }
        try {
            LogListing.read(new FileDisk(directory), new LogListing.Listener() {
                @Override
                public boolean record(LogRecord record) {
                    if (partition == null || partition == record.partition()) {
                        beginFile(record.file());
                        out().println(line(record));
                    }
                    return !out().checkError(); // false when the user has left the pager
                }

                @Override
                public boolean damage(String name, long offset, String what) {
                    isDamaged = true;
                    beginFile(name);
                    out().printf(Locale.ROOT, "%10d  DAMAGED, or never written completely: %s%n", offset, what);
                    return !out().checkError();
                }
            });
        } catch (IOException e) {
            throw new CommandFailedException("the log cannot be read: " + Reason.of(e) + ".");
        }
        return isDamaged ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private void beginFile(String name) {
        if (!name.equals(file)) {
            file = name;
            out().println(name);
        }
    }

    private static String line(LogRecord record, String what) {
        return String.format(Locale.ROOT, "%10d  partition %-4d %s", record.offset(), record.partition(), what);
    }

    private String line(LogRecord record) {
        String entry = "entry " + record.index() + " of term " + record.term();
        return switch (record.kind()) {
            case NOOP -> line(record, entry + ": begins the term");
            case COMMANDS -> line(record, entry + commands(record.payload()));
            case CONFIGURATION -> line(record, entry + ": " + voters(record));
            case TERM ->
                line(
                        record,
                        "term " + record.term()
                                + (record.index() == 0 ? "" : ", votes for node " + ServerIds.nodeOf(record.index())));
            case SNAPSHOT -> line(record, record.index() == 0 ? "no snapshot yet" : "snapshot up to " + entry);
            case CREATED -> line(record, "replica begins: " + voters(record));
            case DELETED -> line(record, "replica has ended");
            case SEAL -> String.format(Locale.ROOT, "%10d  stopped cleanly", record.offset());
        };
    }

    private static String voters(LogRecord record) {
        if (record.voters().isEmpty()) {
            return "it does not vote yet";
        }
        return "voters are nodes " + nodes(record.voters())
                + (record.nextVoters().isEmpty() ? "" : ", and also " + nodes(record.nextVoters()));
    }

    private static List<Integer> nodes(List<Long> servers) {
        return servers.stream().map(ServerIds::nodeOf).sorted().toList();
    }

    private String commands(byte[] payload) {
        try {
            CommandBatch.validate(payload, 0, payload.length);
        } catch (MalformedBytesException _) {
            return ": " + payload.length + " bytes";
        }
        int count = CommandBatch.commandCount(payload, 0);
        StringBuilder text = new StringBuilder(" at partition time ").append(CommandBatch.timeMillis(payload, 0));
        int headerBytes = CommandBatch.headerBytes(payload, 0);
        reader.reset(payload, headerBytes, payload.length - headerBytes);
        for (int i = 0; i < Math.min(count, COMMANDS_SHOWN) && reader.next(); i++) {
            text.append(i == 0 ? ": " : ", ").append(Op.name(reader.op()).toLowerCase(Locale.ROOT));
            if (reader.keyLength() > 0) {
                text.append(' ').append(key(payload));
            }
        }
        return text + (count > COMMANDS_SHOWN ? " and " + (count - COMMANDS_SHOWN) + " more" : "");
    }

    /**
     * Returns the beginning of the key as text. A key may contain any bytes, and some of them could control the
     * terminal. So everything except visible ASCII characters is replaced by a question mark.
     */
    private String key(byte[] payload) {
        int length = Math.min(reader.keyLength(), KEY_SHOWN);
        String key = new String(payload, reader.keyOffset(), length, StandardCharsets.ISO_8859_1);
        return key.replaceAll("[^!-~]", "?") + (length < reader.keyLength() ? "..." : "");
    }
}
