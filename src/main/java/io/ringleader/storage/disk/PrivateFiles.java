package io.ringleader.storage.disk;

import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The permissions of new files and directories that contain items: only their owner may use them. */
public final class PrivateFiles {
    public static final FileAttribute<Set<PosixFilePermission>> FILE = of("rw-------");
    public static final FileAttribute<Set<PosixFilePermission>> DIRECTORY = of("rwx------");

    private PrivateFiles() {}

    private static FileAttribute<Set<PosixFilePermission>> of(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
