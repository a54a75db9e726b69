package io.ringleader.storage.disk;

import java.io.IOException;

/** A file cannot be renamed, because the new name is on another file system. Nothing has changed. */
public final class OtherDeviceException extends IOException {
    private static final long serialVersionUID = 1L;

    public OtherDeviceException(String from, String to) {
        super(from + " cannot be renamed to " + to + ", which is on another file system.");
    }
}
