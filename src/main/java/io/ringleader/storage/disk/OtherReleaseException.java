package io.ringleader.storage.disk;

import java.io.IOException;

/**
 * This release does not know the format of a file. The checksum proves that the file is undamaged, and the release that
 * wrote it can read it. So this is never a reason to give up data. The message names the file and the format.
 */
public final class OtherReleaseException extends IOException {
    private static final long serialVersionUID = 1L;

    public OtherReleaseException(String file, String found) {
        super(file + " was written by another release of Ringleader: " + found
                + " Nothing is damaged. Start the release that wrote it.");
    }

    public static void requireVersion(String file, int found, int known) throws OtherReleaseException {
        if (found != known) {
            throw new OtherReleaseException(
                    file, "it has format version " + found + ", and this release reads version " + known + ".");
        }
    }
}
