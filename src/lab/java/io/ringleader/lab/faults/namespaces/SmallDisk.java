package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Commands;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** The directory for the data of one node. It can be turned into a small file system of its own. */
final class SmallDisk {
    private static final int MIB = 1 << 20;
    /** Four times the size of an idle node's log with the default settings, and room for snapshots. */
    private static final int SIZE_MIB = 768;
    /** More writes than the log has room for. It has room in its current segment, and perhaps in one more. */
    private static final int WRITES_MAX = 400;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Path directory;
    private final Path image;
    private boolean mounted;
    private boolean stalls;

    SmallDisk(Path parent, int node) {
        directory = parent.resolve("disk" + node);
        image = parent.resolve(Leftovers.diskName(node));
    }

    Path directory() {
        return directory;
    }

    /** @throws UnavailableException if this machine or user cannot do it */
    void mount() throws IOException {
        Files.createDirectories(directory);
        try {
            Commands.run("truncate", "-s", SIZE_MIB + "M", image.toString());
            Commands.run("mkfs.ext4", "-q", "-m", "0", image.toString());
            Commands.run("mount", "-o", "loop", image.toString(), directory.toString());
        } catch (IOException e) {
            throw new UnavailableException("a file system cannot be mounted: " + e.getMessage(), e);
        }
        mounted = true;
    }

    void unmount() throws IOException {
        resume();
        if (mounted) {
            mounted = false;
            Commands.run("umount", directory.toString());
        }
    }

    private Path ballast() {
        return directory.resolve("ballast");
    }

    /** Fills the file system. Then clients write until the node reports that its disk is full. */
    void fill(NamespaceNode node) throws IOException {
        requireMounted();
        byte[] zeros = new byte[MIB];
        try (var out = Files.newOutputStream(ballast(), StandardOpenOption.CREATE_NEW)) {
            while (true) {
                out.write(zeros);
            }
        } catch (IOException full) {
            if (Files.getFileStore(directory).getUsableSpace() >= MIB) {
                throw full;
            }
        }
        try (SocketClient client = new SocketClient(node.clientAddress(), PATIENCE)) {
            String value = "v".repeat(MIB - 1_000);
            for (int i = 0; i < WRITES_MAX; i++) {
                String answer = client.set("filler" + i % 8, value);
                if (!answer.equals("STORED")) {
                    throw new IOException("With one full disk, a set was answered " + answer + ".");
                }
                if (client.stats("").get("disk_full").equals("1")) {
                    return;
                }
            }
        }
        throw new IOException("The disk of " + node + " has no room, and it does not say so.");
    }

    void empty() throws IOException {
        Files.delete(ballast());
    }

    void stall() throws IOException {
        requireMounted();
        Commands.run("fsfreeze", "--freeze", directory.toString());
        stalls = true;
    }

    void resume() throws IOException {
        if (stalls) {
            stalls = false;
            Commands.run("fsfreeze", "--unfreeze", directory.toString());
        }
    }

    private void requireMounted() {
        if (!mounted) {
            throw new IllegalStateException("The nodes have no disks of their own.");
        }
    }
}
