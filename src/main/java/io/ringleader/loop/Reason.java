package io.ringleader.loop;

import java.net.SocketTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Describes failures for messages. Some exceptions of the JDK name only a file and no reason, and some have no message.
 */
public final class Reason {
    /** The reason for each timeout of a socket. */
    public static final String NO_ANSWER = "it does not answer in time";

    /** What a {@link java.net.Socket} says instead of throwing an {@link UnsupportedAddressTypeException}. */
    private static final String NO_IPV6 = "IPv6 protocol family unavailable";

    private Reason() {}

    /** The reason, without a full stop. */
    public static String of(Exception failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null && file.getFile() != null) {
            return file.getFile() + ": " + missing(file);
        }
        if (failure instanceof SocketTimeoutException) {
            return NO_ANSWER;
        }
        if (failure instanceof UnresolvedAddressException) {
            return "the host name is unknown";
        }
        if (failure instanceof UnsupportedAddressTypeException || NO_IPV6.equals(failure.getMessage())) {
            return "this machine has no IPv6, so use an IPv4 address";
        }
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }

    private static String missing(FileSystemException failure) {
        if (failure instanceof AccessDeniedException) {
            String user = System.getProperty("user.name"); // "?" for an id without a name, as in many containers
            return user.equals("?") ? "permission denied" : "permission denied to user " + user;
        }
        if (failure instanceof NoSuchFileException) {
            return "there is no such file or directory";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "this directory is not empty";
        }
        return failure instanceof NotDirectoryException
                ? "this is no directory"
                : failure.getClass().getSimpleName();
    }
}
