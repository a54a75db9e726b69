package io.ringleader.storage.disk;

import io.ringleader.loop.Reason;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** Adds the path, the step and a remedy to a failed call of the file system. The JDK may say only "Invalid argument". */
public final class FileFailure {
    private static final String OTHER_FILE_SYSTEM = "Use a file system that supports this, such as ext4 or XFS.";

    /** By the message of the operating system, which {@code bin/ringleader} keeps in English. */
    private static final Map<String, String> REMEDIES = Map.of(
            "invalid argument", OTHER_FILE_SYSTEM,
            "operation not supported", OTHER_FILE_SYSTEM,
            "function not implemented", OTHER_FILE_SYSTEM,
            "no locks available", OTHER_FILE_SYSTEM,
            "read-only file system",
                    "Mount the file system for writing. Linux may have made it read-only after an error of the disk.",
            "input/output error", "Check the disk.",
            "structure needs cleaning", "Check the file system with fsck.",
            "stale file handle", "Mount the file system again.",
            "file too large", "Raise the limit for the size of files (ulimit -f).");

    private FileFailure() {}

    /**
     * Returns the failure itself if callers act on its type, or if it is already a whole sentence.
     *
     * @param step continues "cannot be", such as "synced"
     */
    public static IOException of(Path path, String step, IOException failure) {
        if (failure instanceof NoSuchFileException
                || failure instanceof FileAlreadyExistsException
                || failure instanceof DataDirectoryException) {
            return failure;
        }
        String reason = failure instanceof FileSystemException named && named.getReason() != null
                ? named.getReason()
                : Reason.of(failure).replace(path + ": ", "");
        String remedy = failure instanceof AccessDeniedException
                ? "Give this user access, for example with chown."
                : REMEDIES.getOrDefault(reason.toLowerCase(Locale.ROOT), "");
        return new IOException((path + " cannot be " + step + ": " + reason + ". " + remedy).strip(), failure);
    }
}
