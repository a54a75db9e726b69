package io.ringleader.storage;

import io.ringleader.storage.disk.DataDirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;

/**
 * A second process that tries to open a data directory, for {@link DataDirectoryTest}. With a second argument, it only
 * wants to read the directory. Its exit status is {@link #OPENED} or {@link #REFUSED}.
 */
final class DataDirectoryHolder {
    static final int OPENED = 10;
    static final int REFUSED = 11;

    private DataDirectoryHolder() {}

    public static void main(String[] arguments) throws IOException {
        int status;
        Path path = Path.of(arguments[0]);
        try (DataDirectory directory =
                arguments.length > 1 ? DataDirectory.hold(path) : DataDirectory.open(path, "c", 1, new Random(1))) {
            status = directory.incarnation() > 0 ? OPENED : 1;
        } catch (DataDirectoryException refused) {
            status = REFUSED;
        }
        System.exit(status);
    }
}
