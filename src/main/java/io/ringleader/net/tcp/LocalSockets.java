package io.ringleader.net.tcp;

import io.ringleader.loop.Reason;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** Opens unix sockets on which a node listens, and deletes their files. */
final class LocalSockets {
    private LocalSockets() {}

    /**
     * Binds a socket at the path. If a process has ended and left its socket file there, replaces this file.
     *
     * @param permissions the permissions of the socket's file. Users who may write to the file may connect
     * @throws IOException if another process listens at the path, or if the file there is not a socket; the message
     *     says which
     */
    static ServerSocketChannel bind(Path path, Set<PosixFilePermission> permissions, int backlog) throws IOException {
        requireFree(path);
        // The socket gets its permissions before its final name. Otherwise other users could connect before the
        // permissions are set.
        Path unnamed = path.resolveSibling(path.getFileName() + ".new");
        Files.deleteIfExists(unnamed);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(unnamed), backlog);
            Files.setPosixFilePermissions(unnamed, permissions);
            Files.move(unnamed, path, StandardCopyOption.ATOMIC_MOVE);
            return channel;
        } catch (IOException | RuntimeException e) {
            throw abandoned(channel, unnamed, e);
        }
    }

    /**
     * Deletes the file of a socket. Must be called before the socket is closed. Once the socket is closed, another
     * process may listen at the same path, and this method would delete the file of that process.
     */
    static void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    private static IOException abandoned(ServerSocketChannel channel, Path unnamed, Exception e) throws IOException {
        SelectorLoop.closeQuietly(channel);
        Files.deleteIfExists(unnamed);
        return new IOException(Reason.of(e), e);
    }

    private static void requireFree(Path path) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException _) {
            return;
        }
        if (!attributes.isOther()) {
            throw new IOException("there is a file that is no socket");
        }
        if (isAnswered(path)) {
            throw new IOException("another process listens there");
        }
    }

    private static boolean isAnswered(Path path) {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return probe.connect(UnixDomainSocketAddress.of(path));
        } catch (IOException _) {
            return false;
        }
    }
}
